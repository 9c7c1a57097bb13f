/** Sorts requests into classes by their operation, their condition and the shape of their key, and words the errors. */
import { STATUS_CODES } from 'node:http';
import type { RequestSort } from '../../../plan/requests.ts';
import { mixString } from '../../../sim/mix.ts';
import { BEFORE, BEFORE_ASSEMBLY, BEFORE_BATCH, BEFORE_WRITE, type Protocol } from './faults.ts';
import type { Instruction, OutsideRequest } from './protocol.ts';
import { elementsNamed, errorFields, withoutEntities, withoutEscapes, xmlDocument } from './s3-xml.ts';

export interface RequestClass {
  /** As the parameter `what` of a fault names it, such as `PutObject /log/segments/* if-none-match`. */
  readonly what: string;
  /** The wider classes that `what` may name as well. */
  readonly groups: readonly string[];
  readonly sort: RequestSort;
  /** The points that such a request passes when it arrives. */
  readonly points: readonly string[];
}

export interface HttpClass extends RequestClass {
  readonly operation: string;
  /** The path of its object without the ids. */
  readonly shape: string;
  /** The name of the header that makes it conditional, or ''. */
  readonly condition: string;
  /** It is neither a read nor a deletion. */
  readonly isWrite: boolean;
}

type Classified = Pick<OutsideRequest, 'method' | 'url' | 'path' | 'headers' | 'body'>;

const CONDITIONS = ['if-match', 'if-none-match'];
const ASSEMBLING = ['CopyObject', 'UploadPartCopy', 'CompleteMultipartUpload'];
const PLAIN_OPERATIONS: Readonly<Record<string, string>> = {
  GET: 'GetObject',
  HEAD: 'HeadObject',
  PUT: 'PutObject',
  DELETE: 'DeleteObject',
};

/** The name that S3's documentation has for a request. A request about a whole bucket counts as one about an object. */
function operationOf({ method, headers }: Classified, query: URLSearchParams): string {
  const isCopy = 'x-amz-copy-source' in headers;
  if (query.has('uploadId')) {
    const ofUpload = {
      PUT: isCopy ? 'UploadPartCopy' : 'UploadPart',
      POST: 'CompleteMultipartUpload',
      GET: 'ListParts',
    };
    return ofUpload[method as keyof typeof ofUpload] ?? 'AbortMultipartUpload';
  }
  if (query.has('uploads')) return method === 'POST' ? 'CreateMultipartUpload' : 'ListMultipartUploads';
  if (method === 'POST' && query.has('delete')) return 'DeleteObjects';
  if (method === 'GET' && ['list-type', 'prefix', 'delimiter'].some((name) => query.has(name))) return 'ListObjects';
  return method === 'PUT' && isCopy ? 'CopyObject' : (PLAIN_OPERATIONS[method] ?? method);
}

/** The objects that a request is about, without the escapes of paths and of XML. `DeleteObjects` lists them in its body. */
export function objectsOf({ path, body }: Classified, operation: string): string[] {
  const plain = withoutEscapes(path);
  if (operation !== 'DeleteObjects') return [plain];
  const bucket = plain.replace(/\/$/, '');
  return [...body.matchAll(elementsNamed('Key'))].map(([, , key]) => `${bucket}/${withoutEntities(key!)}`);
}

/** The path without its ids, as in `/v1/charges/*`. */
function shapeOfPath(path: string): string {
  const segments = path.split('/').slice(0, 5);
  return segments.map((each) => (/^(v\d+|[a-z._-]{0,30})$/i.test(each) ? each : '*')).join('/');
}

/** Stores tell their kinds of objects apart by folders, by prefixes and by extensions, as in `/db/wal/*.sst` or `/db/seg-*`. */
function shapeOfKey(key: string): string {
  const shapeOf = (name: string): string => {
    if (/^[a-z._-]{0,20}$/i.test(name)) return name;
    // A word of hexadecimal letters may be the beginning of an id.
    const [prefix = ''] = /^(?![a-f]+[_-])[a-z]{1,20}[_-]/i.exec(name) ?? [];
    return `${prefix}*${/\.[a-z]{1,12}$/i.exec(name)?.[0] ?? ''}`;
  };
  return key.split('/').map(shapeOf).join('/');
}

function sortOf(method: string, operation: string, condition: string): RequestSort {
  if (['GET', 'HEAD', 'OPTIONS'].includes(method)) return 'read';
  if (method === 'DELETE' || operation === 'DeleteObjects') return 'delete';
  return condition === '' ? 'write' : 'conditional write';
}

export function classOf(request: Classified, protocol: Protocol): HttpClass {
  const { method, url, path, headers } = request;
  const query = new URL(url).searchParams;
  const operation = protocol === 's3' ? operationOf(request, query) : method;
  const [object = path] = objectsOf(request, operation);
  const key = operation === 'ListObjects' ? `${path.replace(/\/$/, '')}/${query.get('prefix') ?? ''}` : object;
  const shape = protocol === 's3' ? shapeOfKey(key) : shapeOfPath(path);
  const condition = (protocol !== 'api' && CONDITIONS.find((name) => name in headers)) || '';
  const sort = sortOf(method, operation, condition);
  const isWrite = sort === 'write' || sort === 'conditional write';
  const wider = [`${sort}s`, ...(isWrite ? ['writes'] : []), `${operation} ${shape}`, `${method} ${shape}`];
  const what = `${operation} ${shape} ${condition}`.trimEnd();
  const points = [
    BEFORE,
    ...(isWrite && protocol !== 'api' ? [BEFORE_WRITE] : []),
    ...(ASSEMBLING.includes(operation) ? [BEFORE_ASSEMBLY] : []),
    ...(operation === 'DeleteObjects' ? [BEFORE_BATCH] : []),
  ];
  const groups = [...new Set(wider)].filter((name) => name !== what);
  return { what, groups, sort, points, operation, shape, condition, isWrite };
}

/** What a request has in common with its retries. A retry may be signed anew, also in its body, and may ask for the rest of a range. */
export function identityOf({ client, path, body }: OutsideRequest, { what }: RequestClass): string {
  return `${client} ${what} ${path} ${mixString(0, body.replace(/signature[=:]\w+/g, ''))}`;
}

/** The codes of S3's documentation, by the status with which they come. */
const S3_CODES: Readonly<Record<number, string>> = {
  200: 'InternalError',
  404: 'NoSuchUpload',
  409: 'ConditionalRequestConflict',
  500: 'InternalError',
  503: 'SlowDown',
};

/** Gives the error of an instruction its body. */
export function withErrorBody(instruction: Instruction, protocol: Protocol): Instruction {
  const { status } = instruction;
  if (status === undefined) return instruction;
  if (protocol !== 's3')
    return {
      ...instruction,
      type: 'application/json',
      body: JSON.stringify({ error: { message: STATUS_CODES[status] } }),
    };
  const body = xmlDocument(`<Error>${errorFields(S3_CODES[status])}<RequestId>0</RequestId></Error>`);
  return { ...instruction, type: 'application/xml', body };
}
