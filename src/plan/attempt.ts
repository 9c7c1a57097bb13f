/** Returns `otherwise` if `read` throws. It is for files and texts that count as absent when they cannot be read. */
export function attempt<Value, Other>(read: () => Value, otherwise: Other): Value | Other {
  try {
    return read();
  } catch {
    return otherwise;
  }
}
