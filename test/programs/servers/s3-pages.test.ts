import { expect, it } from 'vitest';
import { PartialDeletion } from '../../../src/programs/servers/outside/batch-deletion.ts';
import { Pages } from '../../../src/programs/servers/outside/pages.ts';

const KEYS = ['a b', 'a&b', 'a+b', 'b/1', 'b/2', 'c', 'd/1', 'z', 'é'];
const byBytes = (one: string, other: string): number => Buffer.compare(Buffer.from(one), Buffer.from(other));
const textsOf = (xml: string, name: string): string[] => xml.match(RegExp(`(?<=<${name}>)[^<]*`, 'g')) ?? [];

/** A server with pages of four entries, which rejects a token that is not its own. */
function served(keys: readonly string[], url: string): string {
  const query = new URL(url).searchParams;
  const token = query.get('continuation-token');
  expect(token ?? 'own').toMatch(/^own/);
  const after = token ? Buffer.from(token.slice(3), 'hex').toString() : (query.get('marker') ?? '');
  const later = keys.filter((key) => byBytes(key, after) > 0).sort(byBytes);
  const all = [...new Set(later.map((key) => (query.has('delimiter') ? key.replace(/\/.*/, '/') : key)))];
  const page = all.slice(0, 4);
  const isEscaped = query.has('encoding-type');
  const written = (key) => (isEscaped ? encodeURIComponent(key).replaceAll('%20', '+') : key.replace('&', '&amp;'));
  const entries = page.map((key) =>
    key.endsWith('/')
      ? `<CommonPrefixes><Prefix>${written(key)}</Prefix></CommonPrefixes>`
      : `<Contents><Key>${written(key)}</Key></Contents>`,
  );
  const last = page.at(-1)?.replace(/\/$/, '/~');
  const next = query.has('list-type')
    ? `<NextContinuationToken>own${Buffer.from(last ?? '').toString('hex')}</NextContinuationToken>`
    : `<NextMarker>${written(last ?? '')}</NextMarker>`;
  const head = `<KeyCount>${page.length}</KeyCount><IsTruncated>${all.length > 4}</IsTruncated>${all.length > 4 ? next : ''}`;
  return `<ListBucketResult>${head}${entries.sort().join('')}${isEscaped ? '<EncodingType>url</EncodingType>' : ''}</ListBucketResult>`;
}

/** Lists as a correct client does, and returns the pages. `between` may change the bucket after each. */
function listed(seed: number, parameters: string, between = (_: string[]) => {}): string[][] {
  const [pages, keys, url] = [new Pages(seed), [...KEYS], new URL(`http://store/log?${parameters}`)];
  const read = (text) =>
    url.searchParams.has('encoding-type') ? decodeURIComponent(text.replaceAll('+', ' ')) : text.replace('&amp;', '&');
  for (const seen: string[][] = []; seen.length < 100; between(keys)) {
    const request = { url: url.href, headers: {}, body: '' };
    const answer = served(keys, (pages.insteadOf(request) ?? request).url);
    const xml = pages.rewrite(request, 0, answer)?.body ?? answer;
    const page = textsOf(xml, '(?:Key|Prefix)').map(read).sort(byBytes);
    expect(textsOf(xml, 'KeyCount')).toEqual([`${page.length}`]);
    seen.push(page);
    if (textsOf(xml, 'IsTruncated').join() === 'false') return seen;
    const [token, marker] = ['NextContinuationToken', 'NextMarker'].map((name) => textsOf(xml, name)[0]);
    if (url.searchParams.has('list-type')) url.searchParams.set('continuation-token', token);
    else url.searchParams.set('marker', marker === undefined ? page.at(-1) : read(marker));
  }
  throw new Error('the list has no end');
}

const SEEDS = Array.from({ length: 60 }, (_, seed) => seed);
const FOLDED = ['a b', 'a&b', 'a+b', 'b/', 'c', 'd/', 'z', 'é'];

it.each([
  ['list-type=2', KEYS, 0],
  ['list-type=2&delimiter=/&encoding-type=url', FOLDED, 0],
  ['prefix=', KEYS, 1],
  ['delimiter=/&encoding-type=url', FOLDED, 1],
])('a list with %s has short pages, and each key once', (parameters, keys, shortest) => {
  const lists = SEEDS.map((seed) => listed(seed, parameters));
  for (const pages of lists) expect(pages.flat()).toEqual(keys);
  expect(Math.min(...lists.map(([first]) => first.length))).toBe(shortest);
});

it('repeats no key and loses none while earlier keys are added, and shows no stale page', () => {
  for (const seed of SEEDS) {
    let isFirst = true;
    const change = (keys: string[]): void => {
      if (isFirst) keys.splice(keys.indexOf('z'), 1, 'y', ...'01234');
      isFirst = false;
    };
    const keys = listed(seed, 'list-type=2', change).flat();
    expect(keys.filter((key) => !/^\d/.test(key))).toEqual(KEYS.map((key) => key.replace('z', 'y')));
    expect(new Set(keys).size).toBe(keys.length);
  }
});

it('reports all keys of a deletion as failed if the server rejects the changed request', () => {
  const body = '<Delete><Object><Key>a</Key></Object><Object><Key>b</Key><VersionId>7</VersionId></Object></Delete>';
  const deletion = new PartialDeletion({ url: 'http://store/log?delete', headers: { 'content-md5': 'x' }, body }, 1);
  expect(Object.keys(deletion.rest.headers)).toEqual(['content-length']);
  expect(deletion.result().body).toMatch(/<Error><Key>a<\/Key><Code>.*<Error><Key>b<\/Key><VersionId>7</);
});
