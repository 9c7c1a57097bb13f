/** Turns recorded requests into the blocks of an `.http` file, with variables for the values of earlier answers. */
import type { Header } from './events.ts';
import { type Handout, handoutsOf, isNamedBy, pathOfValue } from './handouts.ts';
import type { Exchange } from './recording.ts';

export interface Block {
  /** Absent for the request that reads a mail. */
  readonly exchange?: Exchange;
  readonly title: string;
  /** Present if a later block uses its answer. */
  readonly name: string | undefined;
  readonly status: number;
  readonly method: string;
  readonly url: string;
  readonly headers: readonly Header[];
  /** Bytes are sent from a file, as they are. */
  readonly body: string | Buffer;
  /** The recorded request had none of the cookies that the jar would add. */
  readonly leavesJar: boolean;
}

/** The player or the network makes these, or they say only which client was used. */
const SKIPPED_HEADERS =
  /^(host|connection|content-length|transfer-encoding|accept-encoding|user-agent|postman-token|if-none-match|expect|priority|sec-.*)$/;
const DEFAULT_HEADERS = ['accept: */*', 'accept-language: *', 'cookie: '];
/** A line of a body that the format would read as something else. */
const SYNTAX =
  /^\s*(#|\/\/|@\S+\s*=|<@?(\s|\.|base64 |>)|<@|>|\?\?|===|\/\*|HTTP\/|gql\s|(GET|HEAD|OPTIONS|GRAPHQL|POST|PUT|PATCH|DELETE)\s)|\{\\?\{|^\s|\s$(?![\s\S])/;

const READ_MAIL = { title: 'Read the mail', status: 200, method: 'GET', headers: [], body: '', leavesJar: false };

const escaped = (text: string): string => text.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&');

/** The text of a body, or its bytes if the format cannot hold it. */
function bodyOf({ body, headers }: Exchange): string | Buffer {
  const bytes = Buffer.from(body, 'base64');
  const type = new Map(headers).get('content-type') ?? '';
  let text = String(bytes);
  if (/json/.test(type))
    text = text
      .trim()
      .replaceAll('\r\n', '\n')
      .replace(/(?<=\{)\{/g, '\\u007b');
  else if (/xml|graphql/.test(type) && !/^multipart/.test(type)) text = text.trim().replaceAll('\r\n', '\n');
  // The player ends each line of a multipart body with CRLF.
  else if (/^multipart/.test(type) && !/(?<!\r)\n/.test(text)) text = text.replaceAll('\r\n', '\n').trimEnd();
  const isSyntax = SYNTAX.test(text) || text.split('\n').some((line) => SYNTAX.test(line.trim()));
  return isSyntax || /[\r\0\ufffd]/.test(text) ? bytes : text;
}

type Use = (handout: Handout, isEncoded: boolean) => string;

/** Replaces each value of an earlier answer in a text. Of equal values the first counts, and of equal ids the last. */
function withHandouts(text: string, handouts: readonly Handout[], use: Use, resource = ''): string {
  const forms = new Map<string, readonly [Handout, boolean]>();
  for (const handout of handouts.filter(({ isSerial }) => !isSerial).reverse()) {
    for (const isEncoded of [true, false]) {
      const form = isEncoded ? encodeURIComponent(handout.text.toWellFormed()) : handout.text;
      if (text.includes(form)) forms.set(form, [handout, isEncoded]);
    }
  }
  const tokens = [...forms.keys()].sort((left, right) => right.length - left.length).map(escaped);
  const serial = String.raw`(?<=([\w-]+)(?:[/=]|\\?"\s*:\s*\[?\s*"?))\d{1,7}(?![\w.-])`;
  const token = tokens.length === 0 ? '' : String.raw`(?<![A-Za-z\d])(?:${tokens.join('|')})(?![A-Za-z\d])|`;
  return text.replace(new RegExp(token + serial, 'g'), (found: string, word: string | undefined, at: number) => {
    if (word === undefined) return use(...forms.get(found)!);
    const isInPath = text[at - 1] === '/';
    if (!isInPath && !/id|IDs?$/i.test(word)) return found;
    const name = /^ids?$/i.test(word) ? resource : word;
    const fitting = handouts.filter((each) => each.isSerial && each.text === found && isNamedBy(each, name));
    const latest = fitting.filter(({ from }) => from === fitting.at(-1)!.from);
    const [handout] = latest.sort((left, right) => left.place.length - right.place.length);
    return handout === undefined ? found : use(handout, false);
  });
}

function withValues(
  exchange: Exchange,
  handouts: readonly Handout[],
  use: Use,
): Pick<Block, 'url' | 'headers' | 'body'> {
  const resource = exchange.route.replace(/\/:id.*| \(.*/, '').replace(/.*\//, '');
  const fill = (text: string): string => withHandouts(text, handouts, use, resource);
  const body = bodyOf(exchange);
  const headers = exchange.headers.filter(
    ([name, value]) => !SKIPPED_HEADERS.test(name) && !DEFAULT_HEADERS.includes(`${name}: ${value}`),
  );
  return {
    url: fill(exchange.url.replace(/[\s{}]/g, encodeURIComponent)),
    headers: headers.map(([name, value]) => [name, name === 'content-type' ? value : fill(value)]),
    body: typeof body === 'string' ? fill(body) : body,
  };
}

/** The values of these earlier requests that a request uses. */
export function neededBy(exchange: Exchange, handouts: readonly Handout[]): Handout[] {
  const needed: Handout[] = [];
  withValues(exchange, handouts, (handout) => `${needed.push(handout)}`);
  return needed;
}

const camel = (route: string): string =>
  route
    .replace(/:id|\/api\b|\/v\d+\b/g, '')
    .toLowerCase()
    .replace(/[^a-z\d]+([a-z\d]?)/g, (_, letter: string) => letter.toUpperCase());

/** `isFixed` says that the starting data holds a value, which is then the same in every run. */
export function blocksOf(
  exchanges: readonly Exchange[],
  isFixed: (text: string) => boolean,
  mailHost: string,
): Block[] {
  const handouts: Handout[] = [];
  const names = new Map<Exchange | string, string>();
  const nameOf = (owner: Exchange | string, stem: string): string => {
    let name = names.get(owner) ?? stem;
    for (let count = 2; !names.has(owner) && [...names.values()].includes(name); count++) name = `${stem}${count}`;
    return names.set(owner, name).get(owner)!;
  };
  const mailKey = ({ from, mailTo }: Handout): string => `${exchanges.indexOf(from)} ${mailTo}`;
  const use: Use = (handout, isEncoded) => {
    const name = handout.mailTo ? nameOf(mailKey(handout), 'mail') : nameOf(handout.from, camel(handout.from.route));
    return `{{${isEncoded ? '%' : ''}${name}.response.${handout.place}}}`;
  };
  const filled = exchanges.map((exchange) => {
    const parts = withValues(exchange, handouts, use);
    const isStable = ({ isSerial, text, key }: Handout) => !isSerial && !/token|session/i.test(key) && isFixed(text);
    handouts.push(...handoutsOf(exchange).filter((each) => !isStable(each)));
    return parts;
  });
  const jar = new Set<string>();
  return exchanges.flatMap((exchange, at): Block[] => {
    const { route: title, status, method } = exchange;
    const cookies = new Map(exchange.headers).get('cookie') ?? '';
    const leavesJar = [...jar].some((name) => !cookies.includes(`${name}=`));
    for (const [name, value] of exchange.answerHeaders) if (name === 'set-cookie') jar.add(value.split('=')[0]!);
    const read = [...names].filter(([owner]) => typeof owner === 'string' && owner.startsWith(`${at} `));
    const mails = read.map(([owner, name]) => {
      const address = String(owner).split(' ')[1]!;
      // Another user has another address, so it is taken from the request where that is possible.
      const path = pathOfValue(String(bodyOf(exchange)), address);
      const to = path === undefined ? address : `{{%${nameOf(exchange, camel(title))}.request.body.${path}}}`;
      return { ...READ_MAIL, name, url: `http://${mailHost}/latest?to=${to}` };
    });
    return [{ exchange, title, name: names.get(exchange), status, method, ...filled[at]!, leavesJar }, ...mails];
  });
}
