/** A container image after unpacking, and the limits on what is unpacked. */
import { UserError } from '../../../plan/user-error.ts';

/** docs/reference/images.md states these. The counts and sizes are those of all layers together. */
export const LIMITS = {
  bytes: 16 * 2 ** 30,
  entries: 500_000,
  layers: 256,
  documentBytes: 8 * 2 ** 20,
  pathBytes: 4_096,
  allPathBytes: 64 * 2 ** 20,
} as const;

/** Every stored file gets this time, so that a later change shows without reading the file. */
export const STORED_SECONDS = 1_577_836_800;

export interface ImageFile {
  readonly kind: 'file' | 'folder' | 'link';
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  readonly timeMs: number;
  /** Of a symbolic link. */
  readonly target?: string;
  /** The name under which the contents are stored. Hard links share it. */
  readonly stored?: string;
}

/** How the image wants to be started. */
export interface ImageDefaults {
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly user: string;
  readonly workingDir: string;
  readonly volumes: readonly string[];
  readonly stopSignal: string;
  /** Empty if there is no health check. */
  readonly healthCheck: readonly string[];
}

export interface ContainerImage {
  /** The digest of its configuration, which lists the digests of its layers. */
  readonly digest: string;
  readonly defaults: ImageDefaults;
  /** By absolute paths without symbolic links. */
  readonly files: ReadonlyMap<string, ImageFile>;
  /** The real folder with the stored contents. */
  readonly folder: string;
}

export const damaged = (problem: string): UserError =>
  new UserError(problem, 'save or copy the image again, for example with docker save -o image.tar NAME');

export const pastLimit = (limit: string): UserError =>
  new UserError(`it is past the limit of ${limit}`, 'use a smaller image, such as one without build tools and data');

/** The command of a health check, from the form that images and Compose files share. Empty for none. */
export function healthCommand([kind, ...words]: readonly string[]): string[] {
  if (kind === 'CMD-SHELL') return ['/bin/sh', '-c', ...words];
  return kind === 'CMD' ? words : [];
}
