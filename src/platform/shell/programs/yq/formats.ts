import { library } from '../libraries.ts';
import type { Options } from '../tool.ts';

/** A format beside JSON. Both functions may throw whatever their library does. */
export interface Format {
  /** The documents in a text. */
  read(text: string, options: Options): unknown[];
  write(value: unknown, options: Options): string;
}

const xmlNames = (options: Options) => ({
  ignoreAttributes: false,
  attributeNamePrefix: options.text('attribute') ?? '+@',
  textNodeName: options.text('content') ?? '+content',
});

const isTable = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const YAML: Format = {
  read: (text) =>
    library('yaml')
      .parseAllDocuments(text, { logLevel: 'silent' })
      .map((document) => {
        if (document.errors.length > 0) throw document.errors[0];
        return document.toJSON();
      }),
  write: (value, options) =>
    typeof value === 'string'
      ? value
      : library('yaml')
          .stringify(value, { indent: Math.max(1, options.count('I') ?? 2) })
          .trimEnd(),
};

export const FORMATS: ReadonlyMap<string, Format> = new Map<string, Format>([
  ['yaml', YAML],
  [
    'toml',
    {
      read: (text) => [library('smol-toml').parse(text)],
      write: (value, options) =>
        isTable(value) ? library('smol-toml').stringify(value).trimEnd() : YAML.write(value, options),
    },
  ],
  [
    'ini',
    {
      read: (text) => [library('ini').parse(text)],
      write: (value, options) =>
        isTable(value) ? library('ini').stringify(value, { platform: 'linux' }).trimEnd() : YAML.write(value, options),
    },
  ],
  [
    'csv',
    {
      read: (text, options) => [
        library('papaparse').parse(text.trim(), {
          delimiter: options.text('delimiter') ?? '',
          header: !options.has('headless'),
          dynamicTyping: true,
          skipEmptyLines: true,
        }).data,
      ],
      write: (value, options) =>
        library('papaparse').unparse(Array.isArray(value) ? value : [value], {
          delimiter: options.text('delimiter') ?? ',',
        }),
    },
  ],
  [
    'xml',
    {
      read(text, options) {
        const { XMLParser } = library('fast-xml-parser');
        return [new XMLParser({ ...xmlNames(options), parseTagValue: false }).parse(text.trim())];
      },
      write(value, options) {
        const { XMLBuilder } = library('fast-xml-parser');
        const layout = { format: options.has('P') || !options.has('c'), indentBy: ' '.repeat(options.count('I') ?? 2) };
        return new XMLBuilder({ ...xmlNames(options), ...layout }).build(value).trimEnd();
      },
    },
  ],
]);
