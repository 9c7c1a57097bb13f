const SHOWN = 72;

export const latin1 = (bytes: Uint8Array): string => Reflect.apply(String.fromCharCode, null, bytes);

/** The beginning of some bytes, for one line of a trace. */
export function glimpse(bytes: Uint8Array): string {
  const text = latin1(bytes.subarray(0, SHOWN));
  if (/[^\t\r\n -~]/.test(text)) {
    const hex = [...bytes.subarray(0, 8)].map((byte) => byte.toString(16).padStart(2, '0')).join('');
    return `${bytes.length} B (${hex}${bytes.length > 8 ? '...' : ''})`;
  }
  return glimpseOfText(text, bytes.length);
}

export function glimpseOfText(text: string, length = text.length): string {
  return `${text.slice(0, SHOWN).trimEnd().replace(/\r?\n/g, '\\n')}${length > SHOWN ? '...' : ''}`;
}
