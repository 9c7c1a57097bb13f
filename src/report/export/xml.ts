/** The elements of a JUnit file, and their text as XML. */
import XmlBuilder from 'fast-xml-builder';

export interface XmlElement {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string | number>>;
  readonly children: readonly (XmlElement | string)[];
}

export function element(
  name: string,
  attributes: XmlElement['attributes'],
  children: XmlElement['children'] = [],
): XmlElement {
  return { name, attributes, children };
}

export function xmlText(root: XmlElement): string {
  const options = { preserveOrder: true, ignoreAttributes: false, attributeNamePrefix: '', suppressEmptyNode: true };
  const text = new XmlBuilder({ ...options, format: true })
    .build([nodeOf(root)])
    .trimStart()
    .replaceAll('\r', '&#13;');
  // XML cannot hold most control characters, and a terminal would obey them.
  return `<?xml version="1.0" encoding="UTF-8"?>\n${text.toWellFormed().replace(/[^\P{Cc}\t\n]|[\ufffe\uffff]/gu, '\ufffd')}\n`;
}

function nodeOf(child: XmlElement | string): object {
  if (typeof child === 'string') return { '#text': child };
  return { [child.name]: child.children.map(nodeOf), ':@': child.attributes };
}
