/** The parts of a certificate that a handshake looks at. Times are wall-clock ms since 1970. */
export interface Certificate {
  readonly names: readonly string[];
  readonly issuer: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

const HEX_LINE = 64;

/** The certificate as a file: our own fields between the lines of a PEM file. */
export function certificateText({ names, issuer, fromMs, untilMs }: Certificate): string {
  const plain = `names=${names.join(',')}\nissuer=${issuer}\nfrom=${fromMs}\nuntil=${untilMs}`;
  let hex = '';
  for (let at = 0; at < plain.length; at++) hex += plain.charCodeAt(at).toString(16).padStart(2, '0');
  const lines: string[] = [];
  for (let at = 0; at < hex.length; at += HEX_LINE) lines.push(hex.slice(at, at + HEX_LINE));
  return `-----BEGIN CERTIFICATE-----\n${lines.join('\n')}\n-----END CERTIFICATE-----\n`;
}

/** The certificate in a file's text, or null when there is none. */
export function parseCertificate(text: string): Certificate | null {
  const match = /^-----BEGIN CERTIFICATE-----\n([0-9a-f\n]+)\n-----END CERTIFICATE-----\s*$/.exec(text);
  if (match === null) return null;
  const hex = (match[1] as string).replaceAll('\n', '');
  let plain = '';
  for (let at = 0; at + 1 < hex.length; at += 2)
    plain += String.fromCharCode(Number.parseInt(hex.slice(at, at + 2), 16));
  const value = (name: string): string => new RegExp(`^${name}=(.*)$`, 'm').exec(plain)?.[1] ?? '';
  return {
    names: value('names').split(','),
    issuer: value('issuer'),
    fromMs: Number(value('from')),
    untilMs: Number(value('until')),
  };
}
