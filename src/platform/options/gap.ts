/** Something that a real host can do and a simulated one cannot. */
export interface Gap {
  /** The command or the place in a script that has met it, as the message begins. */
  readonly by: string;
  readonly what: string;
  /** The unit of systemd that is missing, without `.service`. */
  readonly unit?: string;
  /** The type of Kubernetes objects that is missing. */
  readonly resourceType?: string;
}

export type GapSubject = Pick<Gap, 'unit' | 'resourceType'>;
