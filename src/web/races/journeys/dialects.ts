/** What JetBrains and httpYac add around a request. Each addition is translated or rejected, and none is ever sent. */
import type { Complaint, Line, Source } from './source.ts';

/** What the scripts and assertions of a request say. */
export interface Additions {
  readonly expected: string[];
  /** By the name of a variable, where the answer has its value, such as `body.$.token`. */
  readonly captures: Map<string, string>;
}

/** Only a file that was not written for REST Client has one of these. */
export const OTHER_DIALECT =
  /^[ \t]*([<>] *\{%|\?\? ?\w|@[\w.-]+ *:=|<> |GRAPHQL |(#|\/\/) *@ref )|\{\{ *\$(uuid|random\.|isoTimestamp|env\.)/m;

const INSTEAD = 'check a status with # @expect 200, and pass a value on as {{NAME.response.body.$.field}}';
/** Where the editor saves an answer, or has saved one. */
const SAVED_ANSWER = /^(<>|>>!?)\s+\S*[./]/;
const UNSUPPORTED: readonly (readonly [RegExp, Complaint])[] = [
  [
    /^\?\?(\s|\w+\s)/,
    ["of httpYac's assertions only ?? status == CODE is supported", 'remove it, or check the data in atEnd'],
  ],
  [/^>\s*\S.*\.[cm]?[jt]s$/, ['a response handler in a file is not supported', INSTEAD]],
  [/^(WS|WEBSOCKET|GRPC|SSE|MQTT|AMQP) +\S+$/, ['only HTTP is supported', 'use a client program for this request']],
  [/^run +(#|\S+\.http\b)/, ["JetBrains' run is not supported", 'write the request here']],
  [/^(x-)?clientcert: *(cert|key|pfx):/i, ["httpYac's client certificates are not supported", 'remove the line']],
  [/^gql\s.*</, ["httpYac's import of GraphQL is not supported", 'write the query here']],
  [/\\\{\\\{/, ["httpYac's escaped braces are not supported", 'send the body from a file with < ./FILE']],
];

const TEXT = `(?:"[^"]*"|'[^']*')`;
const CAPTURE = String.raw`client\.global\.set\(\s*["'](?<name>[\w.-]+)["']\s*,\s*response\.(?:body(?<path>(?:\.\w+|\[(?:\d+|${TEXT})\])*)|headers\.valueOf\(["'](?<header>[\w-]+)["']\))\s*\)`;
const STATUS = String.raw`client\.assert\(\s*response\.status\s*===?\s*(?<status>\d{3})\s*(?:,\s*${TEXT}\s*)?\)`;
const TEST = String.raw`client\.test\(\s*${TEXT}\s*,\s*(?:function\s*\(\)|\(\)\s*=>)\s*\{|\}\s*\)`;
const LOG = String.raw`(?:client|console)\.log\((?:[^()]|\([^()]*\))*\)`;
const STATEMENTS = new RegExp(String.raw`[\s;]+|//.*|${CAPTURE}|${STATUS}|${TEST}|${LOG}`, 'gy');

export const isRequestLine = ({ text }: Line): boolean =>
  /^\s*(GET|HEAD|OPTIONS|POST|PUT|PATCH|DELETE|GRAPHQL)\s+(https?:\/\/|\{\{|\/|localhost)/.test(text);

/** Separates the lines of a request from the scripts, assertions, long comments and example answers around it. */
export function withoutAdditions(source: Source, block: readonly Line[]): { lines: Line[]; additions: Additions } {
  const lines: Line[] = [];
  const additions: Additions = { expected: [], captures: new Map() };
  // A text may have any line in it, so only unmistakable additions count there.
  let isText = false;
  let isExample = false;
  const isXml = /xml/.test(block.find(({ text }) => /^content-type\s*:/i.test(text))?.text.split(';')[0] ?? '');
  const request = block.slice(0, block.findIndex(({ text }) => text.startsWith('HTTP/')) + 1 || undefined);
  const endOfXml = isXml && request.findLast(({ text }) => /<.*>\s*$/.test(text));
  for (let at = 0; at < block.length; at++) {
    const line = block[at]!;
    const text = line.text.trim();
    const through = (end: RegExp): string => {
      const from = at;
      while (at < block.length && !end.test(block[at]!.text)) at++;
      if (at === block.length)
        source.reject(line, ['this script or comment is not closed', 'end it before the next ###']);
      return block
        .slice(from, at + 1)
        .map((each) => each.text)
        .join('\n');
    };
    const status = /^\?\?\s*status\s*(?:===?|equals)\s*(\d{3})$/.exec(text)?.[1];
    const complaint = UNSUPPORTED.find(([pattern]) => pattern.test(text))?.[1];
    isText ||= /^content-type\s*:\s*(?!.*(json|urlencoded|graphql))/i.test(text);
    if (line === endOfXml) isText = false;
    isExample ||= !isText && /^HTTP\/[\d.]+\s+\d/.test(text);
    if (status !== undefined) additions.expected.push(status);
    else if (complaint !== undefined) source.reject(line, complaint);
    else if (/^>\s*\{%/.test(text)) readHandler(source, line, through(/%\}/), additions);
    else if (/^<\s*\{%|^\{\{([+@].*|\s*\/\/.*)?$/.test(text)) {
      through(/%\}|\}\}\s*$/);
      source.reject(line, ['scripts of httpYac and pre-request scripts of JetBrains are not supported', INSTEAD]);
    } else if (!isText && /^\/\*(?!.*\*\/.)/.test(text)) through(/\*\//);
    else if (SAVED_ANSWER.test(text) || (isExample && !isRequestLine(line))) continue;
    else if (!isText && /^(>|<>|===)/.test(text))
      source.reject(line, ['this handler or separator of JetBrains or httpYac is not supported', 'remove the line']);
    else lines.push(line);
  }
  return { lines, additions };
}

/** No script runs here, but most response handlers only keep a value of the answer or check its status. */
function readHandler(source: Source, line: Line, text: string, { expected, captures }: Additions): void {
  const script = text.replace(/^\s*>\s*\{%|%\}\s*$/g, '');
  let end = 0;
  for (const { 0: statement, groups: { name, path, header, status } = {} } of script.matchAll(STATEMENTS)) {
    end += statement.length;
    if (status !== undefined) expected.push(status);
    if (name === undefined) continue;
    const inBody = path ? `body.$${path.replaceAll('"', "'")}` : 'body.*';
    captures.set(name, header === undefined ? inBody : `headers.${header}`);
    if (source.variables.has(name))
      source.reject(line, [`this response handler sets ${name}, which has a value already`, 'rename one of the two']);
  }
  if (end === script.length) return;
  const number = line.number + script.slice(0, end).split('\n').length - 1;
  const problem =
    'a response handler may only assert response.status, and pass a part of the response to client.global.set';
  source.reject({ number, text: text.split('\n')[number - line.number]! }, [problem, INSTEAD]);
}

/** JetBrains writes a form as `name = value &` on each line, and puts `%` before a sign that is part of a value. */
export function formLines(lines: readonly string[]): readonly string[] {
  const text = lines.join('\n');
  if (!/^\s*[^\s=&]+ +=|&[ \t]*\n/.test(text)) return lines;
  const encoded = text.replace(/%([%&=+])/g, (_, sign) => encodeURIComponent(sign));
  const pairs = encoded.split('&').map((pair) => pair.trim().replace(/\s*=\s*/, '='));
  return [pairs.join('&')];
}
