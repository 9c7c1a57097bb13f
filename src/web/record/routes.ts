/** Names the route of a recorded request, such as `PATCH /users/:id`. */
import type { SeenRequest } from './events.ts';

const decoded = (text: string): string => new URLSearchParams(`a=${text.replaceAll('&', '%26')}`).get('a')!;
const partsOf = (path: string): string[] => path.replace(/\?.*/s, '').split('/').filter(Boolean);

/** The router's own pattern decides where there is one. Elsewhere a parameter looks like an id, or went to a store as a value. */
function shapeOf({ url, parameters, pattern = '' }: SeenRequest): string[] {
  const [parts, known] = [partsOf(url), /[*(?{]/.test(pattern) ? [] : partsOf(pattern)];
  const shape: string[] = [];
  for (const [at, part] of parts.entries()) {
    const stated = known[at - (parts.length - known.length)];
    const looksLikeId = /^\d+$|@|%40/.test(part) || (part.length >= 8 && /\d/.test(part));
    const isValue = at > 0 && shape.at(-1) !== ':id' && !/^v\d+$/.test(part) && parameters.includes(decoded(part));
    shape.push((stated === undefined ? looksLikeId || isValue : stated.startsWith(':')) ? ':id' : part);
  }
  return shape;
}

/** All operations of GraphQL have one path, so the first field tells them apart. */
function operationOf({ body }: SeenRequest): string {
  const found = /"query"\s*:\s*"(?:\s|\\n)*mutation\b[^{]*\{(?:\s|\\n)*(\w+)/.exec(String(Buffer.from(body, 'base64')));
  return found === null ? '' : ` (${found[1]})`;
}

/** The routes of all requests. One that was rejected early shows little, so it takes the shape of a successful one that fits. */
export function routesOf(requests: readonly SeenRequest[]): string[] {
  const own = requests.map(shapeOf);
  const good = own.filter((_, at) => requests[at]!.status < 400);
  const shapes = [...new Map(good.map((shape) => [shape.join('/'), shape])).values()];
  return requests.map((request, at) => {
    const parts = partsOf(request.url);
    const fits = (shape: readonly string[]): boolean =>
      shape.length === parts.length && shape.every((each, index) => each === ':id' || each === parts[index]);
    const isSure =
      request.status < 400 || request.pattern !== undefined || shapes.some((each) => `${each}` === `${own[at]}`);
    const shape = (isSure ? undefined : shapes.find(fits)) ?? own[at]!;
    return `${request.method} /${shape.join('/')}${operationOf(request)}`;
  });
}
