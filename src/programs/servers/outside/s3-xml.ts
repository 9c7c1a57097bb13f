/** Reads and changes the XML of S3 in place, so that all other bytes stay as the server or the client wrote them. */
import { unescape as unescaped } from 'node:querystring';

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };
const CODE_POINT_MAX = 0x10ffff;

/** Matches the elements with these names. None of them may be inside another. */
export const elementsNamed = (names: string): RegExp => new RegExp(`<(${names})>(.*?)</\\1>`, 'gs');

/** The text of the first element with this name, with its entities as they are. */
export const rawTextIn = (xml: string, name: string): string | undefined => elementsNamed(name).exec(xml)?.[2];

export function withoutEntities(text: string): string {
  return text.replace(/&(#?)(\w+);/g, (whole, isNumber: string, name: string) => {
    if (!isNumber) return Object.hasOwn(ENTITIES, name) ? ENTITIES[name]! : whole;
    const point = Number(name.replace(/^x/, '0x'));
    return point <= CODE_POINT_MAX ? String.fromCodePoint(point) : whole;
  });
}

/** Clients differ in which characters of a path they escape. A malformed escape stays as it is. */
export const withoutEscapes = (path: string): string => unescaped(path);

export const xmlDocument = (root: string): string => `<?xml version="1.0" encoding="UTF-8"?>\n${root}`;

export const errorFields = (code: string | undefined): string =>
  `<Code>${code}</Code><Message>A simulated fault has hit this request.</Message>`;
