import { useEffect, useRef } from 'preact/hooks';
import { durationText } from '../clients/duration.ts';
import type { LogEntry, ReplicaLogs, ReportDetail } from '../model.ts';
import type { TraceEntry, TraceModel, TraceState } from '../trace-model.ts';
import { type Cursor, instantOf } from './cursor.ts';
import { Section, Table } from './parts.tsx';
import { countOf, grouped, momentOf } from './words.ts';

/** The system's names for its hosts and for a view. */
interface Names {
  host(host: number): string;
  readonly view: string;
}

/** A user's node also lacks a state while it runs and has not reported one. Its spans tell that from being down. */
function isDown({ spans }: TraceModel, { status, host, atUs }: TraceState, untilUs: number): boolean {
  const nowUs = untilUs < 0 ? Infinity : untilUs;
  const last = spans.findLast(
    (span) => span.host === host && span.fromUs >= atUs && span.fromUs <= nowUs && ['down', 'view'].includes(span.kind),
  );
  return status === 'down' && last?.name !== 'no state';
}

function statusText(state: TraceState, isUp: boolean): string {
  if (state.status === 'down') return isUp ? 'no state' : 'down';
  return state.doing === '-' ? 'up' : (state.doing ?? state.status);
}

/** A state of the cursor's own instant counts only once its host has had the event that brings it about. */
function statesAt(trace: TraceModel, cursor: Cursor): Map<number, TraceState> {
  // A fault is noted before the end of the process that it brings about.
  const { past, coming } = instantOf(trace, cursor.at?.kind === 'fault' ? { ...cursor, event: -1 } : cursor);
  const isDue = ({ atUs, host, status }: TraceState): boolean => {
    const causes = (each: TraceEntry): boolean => each.host === host && (status !== 'down' || each.kind === 'crash');
    return atUs === cursor.atUs ? past.some(causes) || !coming.some(causes) : cursor.atUs < 0 || atUs < cursor.atUs;
  };
  return new Map(trace.states.filter(isDue).map((state) => [state.host, state]));
}

/** How each server stood at the cursor, in the system's own words. Numbers that it does not have are left out. */
export function States({ trace, cursor }: { trace: TraceModel; cursor: Cursor }) {
  const [last, untilUs] = [statesAt(trace, cursor), cursor.atUs];
  const rows = trace.hosts.flatMap(({ host, name }) => {
    const state = last.get(host);
    if (state === undefined) return [];
    // A host stays up when only its program has exited, so the step knows better than the samples.
    const isUp = cursor.at?.states?.find((each) => each.host === host)?.isUp ?? !isDown(trace, state, untilUs);
    return [{ name, isUp, state: isUp ? state : { ...state, status: 'down' as const } }];
  });
  const heads = trace.heads ?? { view: 'view', op: 'op', commit: 'commit' };
  const numbers = (['view', 'op', 'commit'] as const).filter((key) => trace.states.some((state) => state[key] !== 0));
  const isReplicated = trace.servers !== 'services';
  const title = `${isReplicated ? 'Replicas' : 'Services'}${untilUs < 0 ? '' : ` at ${momentOf(untilUs)}`}`;
  if (rows.length === 0) return null;
  const hasRoles = trace.states.some(({ role }) => role === 'leader' || role === 'follower');
  if (numbers.length === 0 && !hasRoles) {
    return (
      <Section title={title}>
        <p class="states">{rows.map(({ name, isUp }) => `${name} is ${isUp ? 'up' : 'down'}`).join(', ')}</p>
      </Section>
    );
  }
  return (
    <Section title={title}>
      <div class="states">
        <Table heads={[isReplicated ? 'replica' : 'service', 'role', 'status', ...numbers.map((key) => heads[key])]}>
          {rows.map(({ name, isUp, state }) => (
            <tr key={name} class={state.status}>
              <td>{name}</td>
              <td>{state.status === 'down' ? '' : (state.role ?? (state.isPrimary ? 'primary' : 'backup'))}</td>
              <td>{statusText(state, isUp)}</td>
              {numbers.map((key) => (
                <td key={key}>
                  {state.status === 'down' || (state.doing === '-' && state[key] === 0) ? '' : grouped(state[key])}
                </td>
              ))}
            </tr>
          ))}
        </Table>
      </div>
    </Section>
  );
}

/** What each replica applied, a row for each op; the first op on which two of them differ is marked. */
export function Logs({ detail: { logs, trace } }: { detail: ReportDetail }) {
  const list = useRef<HTMLDivElement>(null);
  useEffect(() => showRow(list.current), [logs]);
  const names: Names = {
    host: (host) => trace.hosts.find((each) => each.host === host)?.name ?? `host ${host}`,
    view: trace.heads?.view ?? 'view',
  };
  return (
    <>
      <p>
        {logs.firstDisagreement < 0
          ? 'Under no op did a replica apply another entry than the others, or than itself before a restart.'
          : `The first op on which two replicas differ, or one before and after a restart, is ${logs.firstDisagreement}.`}{' '}
        {aroundText(logs)} {logs.rowsLeftOut > 0 ? `${countOf(logs.rowsLeftOut, 'op')} left out.` : ''}
      </p>
      <Differing logs={logs} names={names} />
      <div class="logs" ref={list}>
        <Table heads={['op', ...logs.hosts.map(names.host)]}>
          {logs.rows.map(({ op, entries }) => (
            <tr key={op} class={toneOf(op, logs)}>
              <td class="number">
                {op}
                <span class="sign">{signOf(op, logs)}</span>
              </td>
              {entries.map((entry, place) => (
                <td key={logs.hosts[place]}>
                  {entry === null ? <span class="quiet">–</span> : <Applied entry={entry} names={names} />}
                </td>
              ))}
            </tr>
          ))}
        </Table>
      </div>
    </>
  );
}

/** The op that the logs are about: the first disagreement, else what the finding names, else the last one by then. */
function aboutOf({ firstDisagreement, findingOp = -1, lastOp = -1 }: ReplicaLogs): number {
  return [firstDisagreement, findingOp].find((op) => op >= 0) ?? lastOp;
}

/** Why this part of the logs is shown where they do not disagree. */
function aroundText(logs: ReplicaLogs): string {
  const { firstDisagreement, findingOp = -1, lastOp = -1 } = logs;
  if (firstDisagreement >= 0 || lastOp < 0) return '';
  return findingOp >= 0
    ? `Around op ${findingOp}, which the finding names.`
    : `Around op ${lastOp}, the last one applied when the run failed, or at its end.`;
}

function toneOf(op: number, logs: ReplicaLogs): string {
  const about = op === aboutOf(logs) ? 'about' : '';
  return op === logs.firstDisagreement ? `disagree ${about}` : op === logs.findingOp ? `named ${about}` : about;
}

function signOf(op: number, { firstDisagreement, findingOp }: ReplicaLogs): string {
  if (op === firstDisagreement) return ' ✗ first disagreement';
  return op === findingOp ? ' ✗ named by the finding' : '';
}

/** Begins at the op that the logs are about; a report of a former release names none but a disagreement. */
function showRow(list: HTMLElement | null): void {
  if (list === null) return;
  const marked = list.querySelector<HTMLElement>('tr.about');
  list.scrollTop = marked === null ? list.scrollHeight : marked.offsetTop - list.clientHeight / 2;
}

/** Each entry of the first disagreement with the replicas that have it: their columns may be too far apart to see both. */
function Differing({ logs, names }: { logs: ReplicaLogs; names: Names }) {
  const entries = logs.rows.find(({ op }) => op === logs.firstDisagreement)?.entries ?? [];
  const holders = new Map<string, { readonly entry: LogEntry; readonly hosts: string[] }>();
  const note = (entry: LogEntry, name: string) => {
    const { view, client, request, what, hash } = entry;
    const key = [view, client, request, what, hash].join(' ');
    const known = holders.get(key) ?? { entry, hosts: [] };
    holders.set(key, known);
    known.hosts.push(name);
  };
  for (const [place, entry] of entries.entries()) {
    const name = names.host(logs.hosts[place] ?? -1);
    for (let each = entry ?? undefined; each !== undefined; each = each.before)
      note(each, each === entry ? name : `${name} before a restart`);
  }
  if (holders.size === 0) return null;
  return (
    <ul class="differing">
      {[...holders].map(([key, { entry, hosts }]) => (
        <li key={key}>
          {hosts.join(', ')}: <Entry entry={entry} names={names} />
        </li>
      ))}
    </ul>
  );
}

/** One entry in words. A client's id at the protocol is `life * 1024 + host`; the page calls it by its host. */
function Entry({ entry: { view, client, request, what, hash, atUs }, names }: { entry: LogEntry; names: Names }) {
  const who = client === 0 ? 'no client' : `${names.host(client % 1_024)} request ${request}`;
  return (
    <span title={`applied at ${momentOf(atUs)}${client === 0 ? '' : `; client id ${client}`}`}>
      {names.view} {view}, {what ?? who} <code>{hash.slice(0, 8)}</code>
    </span>
  );
}

function Applied({ entry, names }: { entry: LogEntry; names: Names }) {
  return (
    <>
      <Entry entry={entry} names={names} />
      {entry.before === undefined ? null : (
        <div>
          before a restart: <Applied entry={entry.before} names={names} />
        </div>
      )}
    </>
  );
}

/** What the operator typed and what came back. */
export function Commands({ commands }: { commands: ReportDetail['commands'] }) {
  return (
    <>
      {commands.map((command) => (
        <details key={`${command.step} ${command.startedUs}`} open={!command.asExpected}>
          <summary>
            <span class={`verdict ${command.asExpected ? 'good' : 'bad'}`}>{command.asExpected ? '✓' : '✗'}</span>{' '}
            {command.step} at {momentOf(command.startedUs)}, {durationText(command.endedUs - command.startedUs)}, exit
            code {command.code}
          </summary>
          <pre>
            {command.on}$ {command.script}
          </pre>
          <pre class="output">{`${command.stdout}${command.stderr}`}</pre>
        </details>
      ))}
    </>
  );
}
