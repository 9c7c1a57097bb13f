/** Returns `otherwise` if `read` throws. It is for files and texts that count as absent when they cannot be read. */
export function attempt<Value, Other>(read: () => Value, otherwise: Other): Value | Other {
  try {
    return read();
  } catch {
    return otherwise;
  }
}

/** Whether `work` ends without an error. It is for probes, and for work whose failure changes nothing. */
export function succeeds(work: () => unknown): boolean {
  const failed = Symbol();
  return attempt(work, failed) !== failed;
}
