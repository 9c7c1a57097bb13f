/** Values for a field, from its name and from what the service has said about it. */
import { snake } from '../../plan/secrets/names.ts';

/** Stands for leaving the field out. */
export const OMITTED = Symbol('omitted');

export const DATE = '2030-01-01T00:00:00.000Z';
export const UUID = '3f2b8c1e-5a4d-4e6f-9b7a-1c2d3e4f5a6b';
const PASSWORD = 'Example-pass-1!';
const LINK = 'https://example.com/page';

/** The names are in snake case. `n` keeps the values of one request apart from those of another. */
const BY_NAME: readonly (readonly [name: RegExp, values: (n: number) => unknown[]])[] = [
  [
    /^(is|has|can|allow|remember)_|(^|_)(active|enabled|done|completed?|published|public|private|verified|available|reuse)$/,
    () => [true],
  ],
  [/e_?mail(_address)?$|^mail$/, (n) => [`ann${n}@example.com`]],
  [/pass(word|wd)?(_|$)|^pwd$|^senha$/, () => [PASSWORD, 'Examplepass1', 'Ex4mple@pw']],
  [/^(user_?name|login|handle|nick_?name)$/, (n) => [`annsmith${n}`]],
  [/(^|_)(url|uri|link|target|website|image|avatar|photo|picture|logo)$/, () => [LINK]],
  [/phone|mobile/, (n) => [`+1202555010${n % 10}`, `202555010${n % 10}`]],
  [/(^|_)(dob|birth\w*)(_|$)/, () => ['1990-01-01', '1990-01-01T00:00:00.000Z']],
  [/(^|_)(date|deadline|due)(_|$)|_(at|time)$/, () => [DATE, DATE.slice(0, 10)]],
  [/(^|_)(age)$/, () => [30]],
  [/(^|_)year$/, () => [2020]],
  [/(^|_)(id|quantity|qty|rating|priority|order|position|level)$|^id_/, () => [1]],
  [
    /(^|_)(price|amount|count|total|stock|balance|salary|cost|duration|size|weight|score|number|capacity|pages|lat\w*|lo?ng\w*)$/,
    () => [10],
  ],
  [/^(tags|tag_list|labels|categories|genres|images|permissions)$/, () => [['example']]],
  [/^(items|products|lines)$/, () => [[{}]]],
  [/^roles?$/, () => ['admin', 'user', 'ADMIN', 'USER']],
  [/^(status|state)$/, () => ['active', 'pending']],
  [/zip|post(al)?_?code|^cep$/, () => ['12345', '12345678']],
  [/^currency$/, () => ['USD']],
  [/^(confirm\w*|password2)$/, () => [PASSWORD]],
  [/^gender$/, () => ['female']],
];

const BY_COMPLAINT: readonly (readonly [complaint: RegExp, values: (n: number) => unknown[]])[] = [
  [/should not exist|is not allowed(?! to be)|unrecognized|unknown (key|field|prop)/i, () => [OMITTED]],
  [/uuid|guid/i, () => [UUID]],
  [/(be|valid|invalid|format)( an?)? "?e-?mail/i, (n) => [`ann${n}@example.com`]],
  [/(be|valid|invalid|format)( an?)? "?ur[li]/i, () => [LINK]],
  [/(be|expected|type|of)\W+(an? )?array/i, () => [['example'], [{}], [1], []]],
  [/(be|expected|type|of)\W+(an? |either )?(object|json)/i, () => [{}]],
  [
    /(be|expected|type|of)\W+(an? |valid )*(positive )?(number|numeric|(big|small)?int|float|double|decimal|real)/i,
    () => [1, 10, 2020, '1'],
  ],
  [/(be|expected|type|of)\W+(an? )?bool/i, () => [true]],
  [/(be|expected|type|valid|format)\W+(an? |valid |ISO 8601 )*(date|time)/i, () => [DATE, DATE.slice(0, 10), '10:00']],
];

/** Undefined where the name says nothing. */
export function valuesByName(name: string, n: number): unknown[] | undefined {
  return BY_NAME.find(([pattern]) => pattern.test(snake(name)))?.[1](n);
}

/** Letters only, which most checks accept, and different for each field, so that an error that quotes it shows the field. */
export const textFor = (name: string): string =>
  `example${name
    .toLowerCase()
    .replace(/[^a-z]/g, '')
    .slice(0, 10)}`;

/** The date in a format that an error spells out, such as `YYYY-MM-DD HH:mm:ss` or `dd/mm/yyyy`. */
function datesAsIn(text: string): string[] {
  const date = /(?:yyyy[-/.]mm[-/.]dd|(?:dd[-/.]mm|mm[-/.]dd)[-/.]yyyy)/.source;
  const [format] = new RegExp(`\\b(?:${date}(?:[ T]hh:m[mi](?::ss)?)?|hh:mm(?::ss)?)`, 'i').exec(text) ?? [];
  if (format === undefined) return [];
  const time = format.replace(/hh/i, '10').replace(/:(m[mi]|ss)/gi, ':00');
  return [time.replace(/yyyy/i, DATE.slice(0, 4)).replace(/mm|dd/gi, '01')];
}

/** Values that would meet a complaint about a field that has `value` now. */
export function valuesByComplaint(text: string, value: unknown, n: number): unknown[] {
  const listed =
    /(?:one of(?: the following(?: values)?)?|allowedValues|options|"values"|Expected(?= '))\W+([\w-]+)/i.exec(
      text,
    )?.[1];
  const limit = (pattern: RegExp): number => Number(pattern.exec(text)?.[1] ?? Number.NaN);
  const least = limit(
    /(?:at least|(?:longer|greater) than or equal to|(?:not be|NOT have) (?:less|fewer|shorter) than|>=|minimum\D{0,12}|between|exactly) ?(\d{1,4})\b/i,
  );
  const most = limit(
    /(?:at most|(?:shorter|less) than or equal to|(?:not be|NOT have) (?:greater|more|longer) than|<=|maximum\D{0,12}|varying\() ?(\d{1,4})\b/i,
  );
  const sized = typeof value === 'number' ? [least, most].filter(Number.isFinite) : [];
  if (typeof value === 'string' && value.length < least) sized.push(value.padEnd(least, 'x') as never);
  if (typeof value === 'string' && value.length > most) sized.push(value.slice(-most) as never);
  return [
    ...(listed === undefined || listed === 'the' ? [] : [listed]),
    ...(typeof value === 'number' && /(be|expected)\W+(a )?string/i.test(text) ? [String(value)] : []),
    ...datesAsIn(text),
    ...BY_COMPLAINT.filter(([pattern]) => pattern.test(text)).flatMap(([, values]) => values(n)),
    ...sized,
  ];
}

export const isConflict = (text: string): boolean =>
  /already|taken|unique|duplicate|in use|(?<!not )exists\b/i.test(text);

/** Another text of the same kind. */
export function another(text: string, n: number): string {
  const letters = n.toString(26).replace(/./g, (digit) => String.fromCharCode(97 + Number.parseInt(digit, 26)));
  if (/^\+?\d+$/.test(text)) return text.slice(0, -2) + String(n % 100).padStart(2, '0');
  return text.includes('@') ? text.replace('@', `${letters}@`) : text + letters;
}
