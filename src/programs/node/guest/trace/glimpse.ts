const SHOWN = 72;
/** Of a binary message, so many bytes are searched for text. */
const SEARCHED = 400;

export const latin1 = (bytes: Uint8Array): string => Reflect.apply(String.fromCharCode, null, bytes);

/** The beginning of some bytes, for one line of a trace. Binary data is shown as its length and the text in it. */
export function glimpse(bytes: Uint8Array): string {
  const text = latin1(bytes.subarray(0, SHOWN));
  if (/^\*\d+\r\n\$\d/.test(text)) return glimpseOfCommands(latin1(bytes.subarray(0, SEARCHED)));
  if (!/[^\t\r\n -~]/.test(text)) return glimpseOfText(text, bytes.length);
  const words = latin1(bytes.subarray(0, SEARCHED)).match(/[ -~]{4,}/g) ?? [];
  if (words.length > 0) return `${bytes.length} B: ${glimpseOfText(words.join(' '))}`;
  const hex = [...bytes.subarray(0, 8)].map((byte) => byte.toString(16).padStart(2, '0')).join('');
  return `${bytes.length} B (${hex}${bytes.length > 8 ? '...' : ''})`;
}

/** Commands for Redis as their words, without the framing of RESP and without a password. */
function glimpseOfCommands(resp: string): string {
  const commands = resp.split(/(?:^|\r\n)\*\d+(?=\r\n\$)/).slice(1);
  const lines = commands.map((command) => command.replace(/\r\n\$\d+\r\n|[^ -~]+/g, ' ').trim());
  return glimpseOfText(lines.map((line) => line.replace(/^(auth|hello) .*/i, '$1')).join('; '));
}

export function glimpseOfText(text: string, length = text.length): string {
  return `${text.slice(0, SHOWN).trimEnd().replace(/\r?\n/g, '\\n')}${length > SHOWN ? '...' : ''}`;
}

const OPCODES: Readonly<Record<number, string>> = { 8: 'close', 9: 'ping', 10: 'pong' };

/** The first frame of a WebSocket write, without its mask (RFC 6455, section 5.2). Null if the bytes are no whole frame. */
export function glimpseOfFrame(bytes: Uint8Array): string | null {
  const [first = 0, second = 0, high = 0, low = 0] = bytes;
  const short = second & 0x7f;
  const maskAt = short === 127 ? 10 : short === 126 ? 4 : 2;
  const start = maskAt + (second & 0x80 ? 4 : 0);
  const length = short === 127 ? bytes.length - start : short === 126 ? high * 256 + low : short;
  if ((first & 0x70) !== 0 || start + length > bytes.length) return null;
  const payload = Uint8Array.from(bytes.subarray(start, start + length));
  if (start > maskAt) for (let at = 0; at < Math.min(length, SEARCHED); at++) payload[at]! ^= bytes[maskAt + (at & 3)]!;
  return OPCODES[first & 0x0f] ?? `message ${glimpse(payload)}`;
}
