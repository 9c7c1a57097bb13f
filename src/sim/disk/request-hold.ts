/** Keeps one request pending while the disk serves all others, as when a driver waits to retry a single command. */
export class RequestHold {
  private resume: (() => void) | undefined;
  private beforeEnd: (() => void) | undefined;
  private isReleased = false;

  /** The request ends now, or when it is due. `beforeEnd` runs just before that, unless a power loss has taken the request. */
  release(beforeEnd?: () => void): void {
    this.isReleased = true;
    this.beforeEnd = beforeEnd;
    this.resume?.();
    this.resume = undefined;
  }

  /** To be called when the request is due. Returns whether it must wait for `resume`. */
  keeps(resume: () => void): boolean {
    if (this.isReleased) this.beforeEnd?.();
    else this.resume = resume;
    return !this.isReleased;
  }
}
