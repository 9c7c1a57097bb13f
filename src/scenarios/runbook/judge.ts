/** Says what went wrong with a command, and whose problem it is. The runbook is blamed only where the run shows it. */
import type { Complaint } from '../../platform/shell/language/shell.ts';
import { programOf } from './commands.ts';
import { isNearMiss, KNOWN_TOOLS } from './known-tools.ts';

/** `wrong`: the runbook's mistake. `not-modelled`: firedrill's gap. `not-checked`: the run cannot tell. */
export type Verdict = 'wrong' | 'not-modelled' | 'not-checked';

export interface Judgement {
  readonly verdict: Verdict;
  readonly kind: Complaint['kind'] | 'unknown-resource' | 'placeholder' | 'fails' | 'never-ends' | 'not-run';
  readonly message: string;
  /** What the system lacks, where the checker has found that out and no tool's error names it. */
  readonly lacked?: { readonly kind: 'host' | 'namespace' | 'label'; readonly name: string };
}

export interface CommandOutput {
  readonly text: string;
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly complaints: readonly Complaint[];
  /** The seconds after which it was interrupted; null when it ended by itself. */
  readonly interruptedAfter: number | null;
}

export interface Circumstances {
  readonly commands: readonly string[];
  readonly isOnOperator: boolean;
  /** The system is the user's, whose config names its units. */
  readonly isOwn?: boolean;
  /** Whether the system has Kubernetes objects of a type. */
  hasAny(type: string): boolean;
  hasNamespace(name: string): boolean;
  /** Whether a name is that of one more host or pod of a service that the system has. */
  isOfKind(name: string): boolean;
  /** The runbook describes another system, so a failure says nothing about it. */
  readonly hasStandIns: boolean;
  /** Stand-ins have filled the command's placeholders, perhaps with values that do not fit. */
  readonly hasMadeUpValues: boolean;
  /** The key of the one label that simulated pods have. */
  readonly appLabel: string | undefined;
  /** The service of the system's servers. */
  readonly unit: string | undefined;
  /** What may have made a correct command fail, such as "line 7 did not work"; null when nothing is known. */
  readonly excuse: string | null;
  /** The same for a server that does not answer. */
  readonly disturbance: string | null;
  /** That disturbance is an earlier command, and not the incident. */
  readonly isSelfDisturbed: boolean;
}

/** Commands that go on until their reader presses Ctrl-C. */
export const FOLLOWS =
  /\b(?:tail|journalctl|logs)\b[^|;\n]* (?:-[a-zA-Z]*[fF][a-zA-Z]*|--follow)\b|--watch\b|\bdocker stats\b(?!.*--no-stream)|\bmtr\b(?!.* -(?:\w*[rw]|-report))|\bget\b.* -w\b|(?:^|sudo |["'] ?)watch |(?:^|sudo |["'] ?)(?:h?top|iotop|iftop|tcpdump)\b(?![^|]* -\w*[nc] ?\d+ *(?:$|\|))|\bping\b(?!.* -\w*c)|(?:(?:io|mp|vm|pid)stat|sar)(?: \D\S*)* \d+ *(?:$|[|#])|\bredis-cli\b.*(?:monitor|MONITOR|--latency|--stat)/;
/** Their exit code is an answer: nothing matched, the files differ, the service is stopped. */
const ANSWERS =
  /(?:^|[\s|;("'])(?:[ez]?grep|rg|pgrep|pidof|pkill|killall|lsof|diff|cmp|test|\[\[?|which|printenv|fuser|command -v|systemctl (?:\S+ )*(?:status|is-\w+))\s/;
const NO_RESOURCE =
  /\(NotFound\)|Unit \S+ (?:could not be found|not found|not loaded)|Unit file \S+ does not exist|(?:No files found|file state) for \S+\.service|no such (?:container|service)|(?:relation|database|role|column) "[^"]*" does not exist|is not valid for pod/i;
const NO_HOST =
  /Could not resolve host(?:name)?:? ([\w.-]+(?::\d+)?)|could not translate host name "([^"]+)"|([\w.-]+)(?::\d+)?: Name or service not known|can't find ([\w.-]+): NXDOMAIN|getaddrinfo for host "([^"]+)"/;
const NO_FILE =
  /No such file or directory|the path "[^"]*" does not exist|(?:can't|cannot|could not) (?:open|read)|No such device/i;
const REDIS_ERROR = /^(?:ERR|WRONGTYPE|NOAUTH|OOM|READONLY|MISCONF|LOADING) .*/m;
const NO_ANSWER =
  /refused|timed out|Failed to connect|Could not connect|returned error: 5|unable to upgrade|waiting to start|unreachable|^(?:OOM|READONLY|MISCONF|LOADING) /i;
/** Where a cluster keeps what is not the team's own service. */
const SHARED_NAMESPACE =
  /(?:-n|--namespace)[ =]?(kube-\w+|[\w-]+-system|monitoring|observability|logging|ingress[\w-]*|cert-manager|argocd|velero)\b/;
/** Plugins add subcommands to kubectl. */
const PLUGIN =
  /unknown command "(argo|cert-manager|cnpg|ctx|df-pv|ingress-nginx|krew|neat|node-shell|ns|stern|tree|view-\w+)" for "kubectl"/;
/** What only a system with a past can answer. */
const NEEDS_PAST =
  /no rollout history|no last revision|specified revision|previous terminated container|no crontab for|no such key|key to exist/;
/** Names that stand for another one, which the reader knows. */
const EXAMPLE =
  /^[A-Z][A-Z_\d-]+$|xxx|^(?:(?:my|your|example|some|new|old|failed|affected|target)(?:[-_.]|$)|my(?:app|db|service)|(?:leader|follower|primary|host(?:name)?|server|name|pod|service)$)|[-_]name$/;
const NO_KUBERNETES = 'the system does not run on Kubernetes here';
const ON_HOST = 'if the command is meant for a server, pass --on HOST';

const judged = (verdict: Verdict, kind: Judgement['kind'], message: string): Judgement => ({ verdict, kind, message });
const firstLine = (text: string): string => (text.trim().split('\n')[0] ?? '').replace(/^-?bash: (?:line \d+: )?/, '');

/** Null for a command that worked. */
export function judge(outcome: CommandOutput, around: Circumstances): Judgement | null {
  const judgement = ofOutcome(outcome, around);
  if (judgement?.verdict === 'wrong' && judgement.kind === 'unknown-resource' && judgement.lacked?.kind !== 'label') {
    const name = judgement.lacked?.name ?? /(?:Unit |"|container: )([\w.-]+)/.exec(judgement.message)?.[1] ?? '';
    const doubt = EXAMPLE.test(name)
      ? `if ${name} is a placeholder, write <${name}>`
      : around.isOfKind(name)
        ? 'the simulated system has this service under other names or types'
        : null;
    if (doubt !== null) return judged('not-checked', judgement.kind, `${judgement.message} (${doubt})`);
  }
  if (judgement?.verdict !== 'wrong' || !around.hasStandIns) return judgement;
  const isOfForm =
    !around.hasMadeUpValues &&
    (/^(?:unknown-(?:command|option)|syntax)$/.test(judgement.kind) ||
      /curl: \(3\)|syntax error at/.test(judgement.message));
  if (isOfForm || /unknown (?:shorthand |)(?:flag|command)|(?:unrecognized|invalid) option/.test(judgement.message))
    return judgement;
  return judged('not-checked', judgement.kind, `${judgement.message} (the runbook describes another system)`);
}

function ofOutcome(outcome: CommandOutput, around: Circumstances): Judgement | null {
  const { text, complaints, interruptedAfter } = outcome;
  const all = complaints.map((complaint) => ofComplaint(complaint, text, around));
  if (all[0] !== undefined) return all[0];
  if (interruptedAfter === null) return ofFailure(outcome, around);
  const cut = `it was interrupted after ${interruptedAfter} s`;
  if (FOLLOWS.test(text)) return judged('not-checked', 'never-ends', `the command runs until Ctrl-C; ${cut}`);
  const sleeps = /\bsleep\b/.test(text) && !/\b(?:while|until)\b/.test(text);
  const excuse = sleeps ? '--timeout gives it longer' : around.excuse;
  return excuse === null
    ? judged('wrong', 'never-ends', `the command does not end; ${cut}`)
    : judged('not-checked', 'never-ends', `the command did not end; ${cut} (${excuse})`);
}

function ofComplaint({ kind, command, printed, gap }: Complaint, text: string, around: Circumstances): Judgement {
  const { commands, disturbance, excuse } = around;
  if (gap?.resourceType !== undefined && !around.hasAny('pods'))
    return judged('not-checked', 'unknown-resource', NO_KUBERNETES);
  if (kind === 'not-modelled') return judged(kind, kind, firstLine(gap ? `${gap.by}: ${gap.what}` : printed));
  const plugin = PLUGIN.exec(printed)?.[1];
  if (plugin !== undefined) return judged('not-modelled', 'not-modelled', `the plugin kubectl ${plugin}`);
  if (kind === 'syntax' && !commands.includes(programOf(text)) && !/^\s*(?:if|for|while|until|case|\w+=)\b/.test(text))
    return judged('not-checked', kind, 'this line does not look like a shell command');
  const earlier = around.isSelfDisturbed ? disturbance : excuse;
  if (kind === 'refused' && earlier !== null) return judged('not-checked', kind, `${firstLine(printed)} (${earlier})`);
  if (kind === 'unknown-option' && /\$\(|`/.test(text) && /requires an argument|missing/.test(printed))
    return judged('not-checked', kind, `${firstLine(printed)} (the command that computes it may have found nothing)`);
  if (kind === 'unknown-option' && NO_RESOURCE.test(printed)) return ofResource(firstLine(printed), text, around);
  if (kind === 'unknown-option' && /^(?:python|git): /.test(printed))
    return judged('not-modelled', 'not-modelled', `this use of ${command.split(' ')[0]}`);
  if (kind !== 'unknown-command') return judged('wrong', kind, firstLine(printed));
  const name = command.split(' ')[0] ?? '';
  if (KNOWN_TOOLS.has(name)) return judged('not-modelled', 'not-modelled', `this system has no ${name}`);
  if (!/^[A-Za-z./~][\w./~+-]*$/.test(name))
    return judged('not-checked', kind, 'this line does not look like a shell command');
  const meant = [...commands, ...KNOWN_TOOLS].find((each) => isNearMiss(name, each));
  return meant === undefined
    ? judged('not-checked', kind, `unknown command ${name}; if it is your own, pass --stub ${name}`)
    : judged('wrong', kind, `unknown command ${name}; did you mean ${meant}?`);
}

function ofFailure({ text, code, stdout, stderr }: CommandOutput, around: Circumstances): Judgement | null {
  // A bare exit only passes on the exit code of the command before it.
  if (/^\s*(?:exit|logout) *(?:#.*)?$/.test(text)) return null;
  // The author has thought of a failure here.
  if (code === 0 && /\|\||^\s*(?:if|while|until)\b/.test(text)) return null;
  // In a pipeline only the message shows that an earlier command has failed.
  const errors = stderr
    .split('\n')
    .filter(
      (line) =>
        !/^(?:firedrill: |No resources found|Warning|NOTICE|Edit cancelled|(?:real|user|sys)\t|[<>*] |$)/.test(line),
    );
  const saying = (pattern: RegExp): string | undefined => errors.find((line) => pattern.test(line));
  const [resource, host] = [saying(NO_RESOURCE), saying(NO_HOST)];
  // Some tools, such as smartctl, print their error on standard output.
  const last = code === 0 || errors.length > 0 ? '' : (stdout.trim().split('\n').at(-1) ?? '');
  const file = saying(NO_FILE) ?? (NO_FILE.test(last) && !ANSWERS.test(text) ? last : undefined);
  if (resource !== undefined) return ofResource(resource, text, around);
  const unmatched = ofEmptyList(text, stderr, around);
  if (unmatched !== null) return unmatched;
  if (host !== undefined) return ofHost(NO_HOST.exec(host)?.slice(1).find(Boolean) ?? '');
  const kernelFile = /\/(?:proc|sys)\/[\w./-]+/.exec(file ?? '')?.[0];
  if (kernelFile !== undefined) return judged('not-modelled', 'not-modelled', kernelFile);
  if (file !== undefined)
    return judged('not-checked', 'fails', `${firstLine(file)} (a simulated host has only some of a real one's files)`);
  // redis-cli prints an error of the server as any other reply, and exits with 0.
  const reply = text.includes('redis-cli') ? REDIS_ERROR.exec(stdout)?.[0] : undefined;
  if (reply !== undefined && /config file|support disabled|not allowed\./.test(reply))
    return judged('not-checked', 'fails', `${reply} (the simulated server is set up differently)`);
  const error = reply ?? saying(/^(?:error|fatal|curl: \(|\w+: error|Could not connect|Failed to)/i);
  if (error === undefined && (code === 0 || (errors.length === 0 && ANSWERS.test(text)))) return null;
  const said = firstLine(error ?? errors[0] ?? stdout.trim().split('\n').at(-1) ?? '');
  const message = `the command fails${code === 0 ? '' : ` with exit code ${code}`}${said === '' ? '' : `: ${said}`}`;
  const isSilent = said === '' || NO_ANSWER.test(said) || /no response/.test(said);
  const isLocal =
    around.isOnOperator && /localhost|127\.0\.0\.1|on socket/.test(text + said) && !/\b(?:ssh|exec)\b/.test(text);
  const isElsewhere = (isSilent && isLocal) || (around.isOnOperator && / on operator /.test(said));
  const isComputed =
    /\$\(|`|xargs/.test(text) &&
    /no name was specified|missing|required|wrong number|empty|out of bounds|usage/i.test(said);
  if (isComputed)
    return judged('not-checked', 'fails', `${message} (what computes its arguments may have found nothing)`);
  const needsIncident = NEEDS_PAST.test(said) ? 'the simulated system has only just started' : null;
  const excuse = (isElsewhere ? ON_HOST : isSilent ? around.disturbance : needsIncident) ?? around.excuse;
  return excuse === null ? judged('wrong', 'fails', message) : judged('not-checked', 'fails', `${message} (${excuse})`);
}

/** `name` may have a port. */
function ofHost(name: string): Judgement {
  const isOutside = name.includes('.') || (KNOWN_TOOLS.has(name) && !/postgres|redis/.test(name));
  const judgement = isOutside
    ? judged('not-modelled', 'not-modelled', `the host ${name}, which is outside the simulated system`)
    : judged('wrong', 'unknown-resource', `the system has no host ${name}`);
  return { ...judgement, lacked: { kind: 'host', name: name.split(':')[0]! } };
}

/** kubectl finds nothing for a wrong namespace or label, and calls that no error. */
function ofEmptyList(text: string, stderr: string, around: Circumstances): Judgement | null {
  const namespace = /^No resources found in (\S+) namespace/m.exec(stderr)?.[1];
  if (namespace === undefined) return null;
  if (!around.hasAny('pods')) return judged('not-checked', 'unknown-resource', NO_KUBERNETES);
  if (!around.hasNamespace(namespace))
    return {
      lacked: { kind: 'namespace', name: namespace },
      ...ofResource(`the system has no namespace ${namespace}`, text, around),
    };
  const [, label, key] =
    /\b(?:logs|pods?|po)\b[^|]* (?:-l|--selector)[ =]["']?(([\w./-]+)=[\w.-]+)["']?(?:\s|$)/.exec(text) ?? [];
  if (label === undefined || text.includes('--field-selector')) return null;
  const said = `no pod in the namespace ${namespace} has the label ${label}`;
  const excuse = key === around.appLabel ? around.disturbance : `simulated pods have only the label ${around.appLabel}`;
  return excuse === null
    ? { lacked: { kind: 'label', name: label.split('=')[1]! }, ...ofResource(said, text, around) }
    : judged('not-checked', 'unknown-resource', `${said} (${excuse})`);
}

const UNIT_NAME =
  "a service's unit has the name of its host, unless operations.services.HOST.name in the config gives another";

function ofResource(
  said: string,
  text: string,
  { unit, isOnOperator, isOwn, excuse, hasAny }: Circumstances,
): Judgement {
  if (said.includes('(NotFound)') && !hasAny('pods'))
    return judged('not-checked', 'unknown-resource', `${said} (${NO_KUBERNETES})`);
  const name = /(?:Unit (?:file )?| for )([\w@-]+)\S*service/.exec(said)?.[1];
  if (name !== undefined && name === unit && isOnOperator)
    return judged('not-checked', 'unknown-resource', `${said} (${ON_HOST})`);
  if (isOwn && /^(?:postgres|redis|valkey)/.test(name ?? ''))
    return judged('not-checked', 'unknown-resource', `${said} (${UNIT_NAME})`);
  if (name !== undefined && (KNOWN_TOOLS.has(name) || /^(?:systemd-|NetworkManager|networking)/.test(name)))
    return judged('not-modelled', 'not-modelled', `the service ${name} on this host`);
  if (name !== undefined && hasAny('pods'))
    return judged('not-checked', 'unknown-resource', `${said} (the system's services run on Kubernetes here)`);
  const shared = SHARED_NAMESPACE.exec(text)?.[1];
  if (shared !== undefined)
    return {
      ...judged('not-modelled', 'not-modelled', `the namespace ${shared}`),
      lacked: { kind: 'namespace', name: shared },
    };
  const [, type, object = ''] = /\(NotFound\): (\w+)\S* "([a-z]*)/.exec(said) ?? [];
  if (KNOWN_TOOLS.has(object) && !/^(?:postgres|redis|node)/.test(object))
    return judged('not-modelled', 'not-modelled', `${object}, which does not run in this system`);
  if (/(?:role|database) "root"/.test(said))
    return judged('not-checked', 'unknown-resource', `${said} (give PGUSER and PGDATABASE with --set)`);
  if (type !== undefined && !hasAny(type))
    return judged('not-checked', 'unknown-resource', `${said} (the simulated system has no ${type} at all)`);
  if (/"pg_stat_statements" does not exist/.test(said))
    return judged('not-checked', 'fails', `${said} (the simulated server lacks that extension)`);
  if (/"pg_\w+" does not exist/.test(said)) return judged('not-modelled', 'not-modelled', said);
  return excuse !== null && /\bcreate\b|\bapply\b/i.test(excuse)
    ? judged('not-checked', 'unknown-resource', `${said} (${excuse})`)
    : judged('wrong', 'unknown-resource', said);
}
