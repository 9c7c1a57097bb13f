/** What a host says about a path that does not work out. */
export class FileProblem {
  readonly reason: string;
  readonly path: string;

  constructor(reason: string, path: string) {
    this.reason = reason;
    this.path = path;
  }
}
