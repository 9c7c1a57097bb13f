/**
 * Lets a runbook of another system run on this one. Each name that the system lacks is replaced by one of the same kind,
 * so that the commands and their options are checked although the names are not.
 */

import { posix } from 'node:path';
import { escaped } from '../../plan/pattern.ts';
import type { Shell } from '../../platform/shell/language/shell.ts';
import { singleQuoted } from '../../platform/shell/text/quote.ts';
import { type Layout, type Role, roleOf } from './layout.ts';

export interface StandIn {
  readonly line: number;
  /** What the name stands for, such as `namespace` or `deployment`. */
  readonly kind: string;
  readonly name: string;
  readonly by: string;
}

/** The part of a call of kubectl that is not the command for a container. */
const KUBECTL = /\bkubectl\b(?:(?! -- )(?:\\\n|[^|;&\n)]))*/g;
const NAMESPACE = /(\s(?:-n[ =]?|--namespace[ =]))((["']?)[\w${}.%/*-]+\3)/g;
const SELECTOR = /(\s(?:-l[ =]?|--selector[ =]))((["']?)[\w./-]+=[\w${}=,./-]+\3)/g;
const PROMETHEUS_PORT = 9090;
const WORKLOADS = 'deployments,statefulsets';
const WORKLOAD_TYPE = '(?:deploy(?:ments?)?|sts|statefulsets?|ds|daemonsets?)(?:\\.apps)?';

/** Values for placeholders whose name says what they are. The others name something, which is looked up when it is missed. */
const PLAIN_VALUES: readonly (readonly [RegExp, string])[] = [
  [/replicas|count|number|^n$|lines|tail|limit|revision|seconds|days|minutes/i, '2'],
  [/interface|iface/i, 'eth0'],
  [/path|dir|folder|mount/i, '/var/log'],
  [/since|start|time|date/i, '2024-01-01'],
];

const asWord = (name: string, before = ''): RegExp =>
  new RegExp(`${before === '' ? '(?<![\\w.-])' : `(?<=${before})`}${escaped(name)}(?![\\w-])`);

export class StandIns {
  readonly used: StandIn[] = [];
  /** The line that is being read. */
  line = 0;
  private readonly layout: Layout;
  private readonly namespace: string | undefined;

  constructor(layout: Layout) {
    this.layout = layout;
    this.namespace = layout.objects('pods')[0]?.metadata.namespace;
  }

  /** A value for a placeholder or a variable. */
  valueOf(name: string, command: string): string {
    const role = roleOf(name) ?? roleOf(command) ?? 'service';
    const [host, port] = [this.layout.serverOf(role)?.name, this.layout.portOf(role)];
    const scheme = { postgres: 'postgresql://postgres@', redis: 'redis://', service: 'http://' }[role];
    const values: (readonly [RegExp, string])[] = [
      [/url|uri|dsn/i, `${scheme}${host}:${port}`],
      [/(?<![a-z])port/i, String(port)],
      [/(?<![a-z])(?:ip|addr)/i, host ?? 'localhost'],
      ...PLAIN_VALUES,
    ];
    if (/(?<![a-z])pid|process.?id/i.test(name))
      return this.note(
        'placeholder',
        name,
        /ssh|exec/.test(command) ? '1' : this.layout.ask('sleep 1d &>/dev/null & echo $!'),
      );
    const option = new RegExp(`--(\\w+)[= ]\\W*${escaped(name)}`).exec(command)?.[1] ?? '';
    const value = values.find(([pattern]) => pattern.test(`${name} ${option}`.trim()))?.[1];
    return this.note('placeholder', name, value ?? `some${name.toLowerCase().replace(/[^a-z\d]+/g, '')}`);
  }

  /** Replaces the names that kubectl would find nothing for, without an error. */
  before(text: string): string {
    const { namespace, layout } = this;
    if (namespace === undefined) return text;
    return text.replace(KUBECTL, (call) =>
      call
        .replace(NAMESPACE, (_all, option, name) => option + this.note('namespace', name, namespace))
        .replace(/(?<=set image .*\s[\w*][\w-]*=)[^\s=]+/s, (image) =>
          this.note('image', image, this.imageOf(call) ?? image),
        )
        .replace(SELECTOR, (all, option, selector) => {
          if (layout.ask(`kubectl get pods -A -o name -l ${selector}`) !== '' || /\bnodes?\b/.test(call)) return all;
          const pod = layout.objectOf(
            'pods',
            text.includes(' -- ') ? this.roleIn(text) : (roleOf(selector) ?? 'service'),
          );
          const [label] = Object.entries(pod?.metadata.labels ?? {});
          return label === undefined ? all : option + this.note('selector', selector, label.join('='));
        }),
    );
  }

  /** The command to try after one that printed these errors; null when no stand-in helps. */
  after(text: string, errors: string, shell: Shell, unmodelledUnit?: string): string | null {
    const found = (pattern: RegExp): string[] => pattern.exec(errors)?.slice(1).filter(Boolean) ?? [];
    const swap = (kind: string, name: string, by: string | undefined, ...before: string[]): string | null =>
      by === undefined || by === name ? null : this.swap(text, shell, { kind, name, by }, before);
    const { layout } = this;
    const [type, object] = found(/\(NotFound\): (\w+)\S* "([^"]+)" not found/);
    if (type !== undefined && object !== undefined) return this.forObject(text, shell, type, object);
    const [named] = found(/container (\S+) is not valid for pod|unable to find container named "([^"]+)"/);
    const patched = /image: Required value/.test(errors)
      ? /containers\W+name\W+([\w-]+)|-c[ =](\S+)/.exec(text)?.slice(1).find(Boolean)
      : undefined;
    const container = named ?? patched;
    if (container !== undefined) {
      const pod = layout.objectOf('pods', this.roleIn(text.replace(asWord(container, '-c '), '')));
      return swap(
        'container',
        container,
        pod?.spec?.containers?.[0]?.name,
        '(?:-c|--containers?)[ =]|containers\\W+name\\W+',
        ' (?=\\S+=)',
      );
    }
    const [box] = found(/No such container: (\S+)|no such service: (\S+)/i);
    if (box !== undefined)
      return swap(
        'container',
        box,
        layout.containerOf(this.roleIn(text.replace(/.*? exec /, ' -- ')), /compose/.test(text)),
      );
    const [unit = unmodelledUnit] = found(
      /Unit (?:file )?(\S+?)(?:\.service)? (?:could not be found|not found|not loaded|does not exist)|(?:No files found|file state) for (\S+)\.service/,
    );
    if (unit !== undefined) {
      const server = layout.serverOf(roleOf(unit) ?? 'service') ?? layout.serverOf('service');
      return swap('unit', unit, server && layout.unitOn(server));
    }
    const [database] = found(/database "([^"]+)" does not exist/);
    if (database === 'root') {
      return text.replace(/\bpsql\b/, `psql -U ${this.note('role', 'root', 'postgres')}`);
    }
    if (database !== undefined)
      return swap('database', database, 'postgres', '-d ?|--dbname[ =]', '[\\w:]/', ' (?=\\S+ *$)');
    const [role] = found(/FATAL: +role "([^"]+)" does not exist/);
    if (role !== undefined) return swap('role', role, 'postgres', '-U ?|--username[ =]|://');
    return this.forAddress(text, errors, shell) ?? this.forHistory(text, errors) ?? this.forFile(text, errors);
  }

  private imageOf(call: string): string | undefined {
    return this.layout.objectOf('pods', this.roleIn(call))?.spec?.containers?.[0]?.image;
  }

  private roleIn(text: string): Role {
    const inner = / -- (.*)/s.exec(text)?.[1] ?? '';
    return roleOf(/\b(?:psql|pg_\w+|redis-cli)\b/.exec(inner)?.[0] ?? text.replace(/( -- |\|).*/s, '')) ?? 'service';
  }

  private forObject(text: string, shell: Shell, type: string, name: string): string | null {
    const isWorkload = new RegExp(`^${WORKLOAD_TYPE}$`).test(type);
    const role = text.includes(' -- ') ? this.roleIn(text) : (roleOf(name) ?? 'service');
    if (type === 'namespaces')
      return this.namespace === undefined
        ? null
        : this.swap(text, shell, { kind: 'namespace', name, by: this.namespace }, ['namespace: ']);
    const object = /^(?:configmaps|secrets)$/.test(type)
      ? undefined
      : this.layout.objectOf(isWorkload ? WORKLOADS : type, role);
    if (object === undefined) return this.forMissingType(text, type, name);
    const standIn = { kind: type.replace(/(?<=ss)es$|s$/, ''), name, by: object.metadata.name };
    const typed = new RegExp(`\\b${WORKLOAD_TYPE}(?=[/ ])`);
    const retyped = isWorkload ? text.replace(typed, object.kind.toLowerCase()) : text;
    if (standIn.by === name) return retyped === text ? null : retyped;
    return this.swap(retyped, shell, standIn, ['/', '(?<!-n|-c) ']);
  }

  /** Makes an object of a type that the system has none of, where the API keeps one without further fields. */
  private forMissingType(text: string, type: string, name: string): string | null {
    const [workload] = type.startsWith('horizontal') ? [this.layout.objectOf(WORKLOADS, 'service')] : [];
    const kind = type.replace(/(?<=ss)es$|s$/, '');
    const making =
      workload === undefined
        ? `apply -f - <<<${singleQuoted(JSON.stringify({ kind, metadata: { name } }))}`
        : `autoscale ${workload.kind}/${workload.metadata.name} --min=3 --max=6`;
    if (this.layout.ask(`kubectl -n ${this.namespace} ${making}`) === '') return null;
    if (workload !== undefined) return text.replace(asWord(name), this.note(kind, name, workload.metadata.name));
    this.note(kind, name, 'an empty one');
    return text;
  }

  private forAddress(text: string, errors: string, shell: Shell): string | null {
    const { layout } = this;
    const host = UNKNOWN_HOST.exec(errors)?.slice(1).find(Boolean);
    const role = roleOf(/\b(?:psql|pg_\w+|redis-cli)\b/.exec(text)?.[0] ?? host ?? '') ?? 'service';
    const [server, port] = [layout.serverOf(role), layout.portOf(role)];
    if (server === undefined) return null;
    const monitor = /prometheus/.test(host ?? '') ? layout.hostWithPort(PROMETHEUS_PORT) : undefined;
    if (host !== undefined)
      return this.swap(text, shell, { kind: 'host', name: host, by: (monitor ?? server).name }, [
        '-h ?|--host[ =]|://|@',
      ]);
    const probed = /nc: connect to \S+ .*port (\d+)|^[\w.-]+:(\d+) - no response/m.exec(errors)?.slice(1).find(Boolean);
    if (probed !== undefined && port !== undefined && probed !== String(port))
      return this.swap(text, shell, { kind: 'port', name: probed, by: String(port) }, []);
    const [, name, refused] = /Failed to connect to (\S+) port (\d+)/.exec(errors) ?? [];
    if (name === undefined || port === undefined) return this.forPath(text, errors);
    const address = new RegExp(`(?:https?://)?(?<![\\w.-])${escaped(name)}(?::${refused})?(?=[/\\s"'$]|$)`);
    if (refused === String(port) || !address.test(text)) return null;
    this.note('port', refused ?? '', String(port));
    return text.replace(
      address,
      `http://${name === 'localhost' && text.includes(' -- ') ? name : server.name}:${port}`,
    );
  }

  /** The service that stands in has other routes. */
  private forPath(text: string, errors: string): string | null {
    const [, path] = /\/\/[^/\s]+(\/[^\s"'|)]*)/.exec(text) ?? [];
    if (!errors.includes('returned error: 404') || path === undefined) return null;
    const { layout } = this;
    const root = `${layout.serverOf('service')?.name}:${layout.portOf('service')}`;
    const by = layout.ask(
      `for p in /health /healthz /metrics /; do curl -sfo /dev/null ${root}$p && echo $p && break; done`,
    );
    return by === '' || by === path ? null : text.replace(/(?<=\/\/[^/\s]+)\/[^\s"'|)]*/, this.note('path', path, by));
  }

  /** A system that has just started has no earlier release, and none of its containers has crashed. */
  private forHistory(text: string, errors: string): string | null {
    const { layout } = this;
    if (/previous terminated container/.test(errors)) {
      layout.crash(this.roleIn(text));
      this.note('earlier container', 'of --previous', 'a crash');
      return text;
    }
    // All names have the same few stand-ins, so one that an earlier line has stopped is started again.
    if (/^error: timed out waiting for the condition$/m.test(errors) && / exec | logs /.test(text)) {
      const workload = layout.objectOf(WORKLOADS, this.roleIn(text));
      layout.ask(
        `kubectl scale ${workload?.kind}/${workload?.metadata.name} -n ${this.namespace} --replicas=1; sleep 30`,
      );
      return text;
    }
    if (/waiting to start|unable to upgrade connection|starting up|LOADING/.test(errors)) return `sleep 20; ${text}`;
    const target = new RegExp(`${WORKLOAD_TYPE}[/ ][\\w-]+`).exec(text)?.[0];
    if (!NO_HISTORY.test(errors) || target === undefined) return null;
    const call = (verb: string): string => `kubectl rollout ${verb} ${target} -n ${this.namespace}`;
    layout.ask(`${call('restart')}; ${call('status')}`);
    this.note('earlier release', `of ${target}`, 'a restart');
    return text.replace(/\s--to-revision[ =]\S+/, '').replace(/(?<=\s--revision[ =])\S+/, '1');
  }

  /** Only for programs that look at files or write them. An empty manifest, script or dump would show nothing. */
  private forFile(text: string, errors: string): string | null {
    const [, program = '', read, written] =
      MISSING_FILE.exec(errors) ?? /(curl): Failed to open (\S+)/.exec(errors) ?? [];
    const isWritten = written !== undefined || /cannot create/.test(errors);
    const path = (read ?? written)?.replace(/[*?]/g, 'x');
    if (path === undefined || /^\/(?:proc|sys|dev)\//.test(path) || (isWritten && !path.includes('/'))) return null;
    const isFolder =
      isWritten || path.endsWith('/') || (/^(?:cd|du|df|find|ls|tar)$/.test(program) && !/\.\w+$/.test(path));
    const folder = singleQuoted(isFolder && !isWritten ? path : posix.dirname(path));
    const there =
      /\b(?:kubectl[^|;\n]* exec [^|;]*? --|ssh +(?:-\w +\S+ +)*\S+)\s/.exec(
        text.replace(/kubectl exec/, 'kubectl  exec'),
      )?.[0] ?? '';
    const making = `${there}mkdir -p ${folder}; ${isFolder ? '' : `${there}touch ${singleQuoted(path)}; `}`;
    if (text.includes(making) || (written !== undefined && !/>|tee/.test(text))) return null;
    this.note(isFolder ? 'folder' : 'file', isWritten ? posix.dirname(path) : path, 'an empty one');
    return making + text;
  }

  /** Replaces a name where one of the `before` patterns precedes it, or else anywhere, or else in the variables. */
  private swap(text: string, shell: Shell, standIn: Omit<StandIn, 'line'>, before: string[]): string | null {
    const { kind, name, by } = standIn;
    const place = [...before, ''].map((each) => asWord(name, each)).find((pattern) => pattern.test(text));
    if (place !== undefined) return text.replace(place, () => this.note(kind, name, by));
    const variables = [...text.matchAll(/\$\{?(\w+)/g)].map(([, each = '']) => each);
    const holder = [...variables, ...shell.variables.exported().keys()].find((each) =>
      asWord(name).test(shell.text(each)),
    );
    if (holder === undefined) return null;
    const value = shell.text(holder).replace(asWord(name), () => this.note(kind, name, by));
    // One variable may name a deployment here and a host there, so it keeps its value where that is possible.
    if (variables.includes(holder) && /^[\w./:@-]+$/.test(value))
      return text.replace(new RegExp(`\\$\\{${holder}\\}|\\$${holder}\\b`), value);
    shell.variables.own(holder).text = value;
    return text;
  }

  private note(kind: string, name: string, by: string): string {
    const isNew = name !== by && !this.used.some((each) => each.kind === kind && each.name === name);
    if (isNew) this.used.push({ line: this.line, kind, name, by });
    return by;
  }
}

const UNKNOWN_HOST =
  /Could not resolve host(?:name)?:? ([\w.-]+)|could not translate host name "([^"]+)"|([\w.-]+)(?::\d+)?: Name or service not known|can't find ([\w.-]+)|failure: +([\w.-]+)|^([a-z][\w.-]+):\d+ - no response|getaddrinfo for host "([^"]+)"/;
const NO_HISTORY = /no rollout history|no last revision|unable to find (?:the )?specified revision/;
/** A file that is read, with its program, or one that is written. */
const MISSING_FILE =
  /(?:\b(cd|du|df|find|ls|cat|tail|head|e?grep|less|wc|stat|awk|sed|truncate|rm|cp|mv|chown|chmod|tar|gzip|logrotate|scp): (?:error: )?(?:(?:cannot|can't) [a-z ]+ )?['‘"]?([^\s'’":]+)['’"]?(?: for \w+)?|(?:bash|tee): (?:line \d+: )?([^\s:]+)): (?:Cannot \w+: )?No such file/;
