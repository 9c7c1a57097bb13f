import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { codeBlocks } from '../../src/plan/input/markdown.ts';
import { readScenario } from '../../src/scenarios/format/read.ts';
import { commandsOf } from '../../src/scenarios/runbook/commands.ts';
import { fill, variablesNeeded } from '../../src/scenarios/runbook/placeholders.ts';
import { knownNames } from '../../src/scenarios/selection/known-names.ts';
import { firedrill } from '../support/firedrill.ts';
import { scratch } from '../support/scratch.ts';

const fenced = (...lines) => ['```sh', ...lines, '```', ''].join('\n');
const fileOf = (text) => join(scratch({ 'RUNBOOK.md': text }), 'RUNBOOK.md');
const typed = (text) =>
  codeBlocks(text)
    .flatMap((block) => commandsOf(block, new Map(), (name) => name === 'df') ?? [])
    .map(({ line, text }) => [line, text]);

async function check(text, ...flags) {
  const { code, out } = await firedrill('runbook', fileOf(text), '--system', 'aitbc', '--json', ...flags);
  const report = JSON.parse(out);
  return { code, report, found: report.problems.map(({ line, verdict, kind }) => `${line} ${verdict} ${kind}`) };
}

describe('reading Markdown', () => {
  it.each([
    ['tildes in a list', '1. Look:\n\n   ~~~bash\n   df\n   ~~~', [[4, 'df']]],
    ['a quotation', '> ```sh\n> df\n> ```', [[2, 'df']]],
    ['front matter', '---\nrun: |\n\n    df\n---\n```sh\nls\n```', [[7, 'ls']]],
    [
      'a session with output',
      '```console\n$ df \\\n> -h\nFilesystem\nme@db:~$ ls\n```',
      [
        [2, 'df \\\n-h'],
        [5, 'ls'],
      ],
    ],
    ["root's prompt", '```console\n# df\nFilesystem\n```', [[2, 'df']]],
    ['comments and a loop', fenced('# df', 'for i in 1; do', ':', 'done'), [[3, 'for i in 1; do\n:\ndone']]],
    ['blocks without a language', '```\ndf\n```\n```\nERROR full\n```\n```yaml\ndf: 1\n```', [[2, 'df']]],
    ['a checklist', '```\n[ ] df\n```', []],
    [
      'a session of psql',
      fenced('psql -U a', 'SELECT 1', '  FROM t;', 'df'),
      [
        [2, "psql -U a <<'END_OF_INPUT'\nSELECT 1\n  FROM t;\nEND_OF_INPUT"],
        [5, 'df'],
      ],
    ],
    [
      'a session of redis-cli',
      fenced('redis-cli -h a', 'a:6379> ping', 'PONG'),
      [[2, "redis-cli -h a <<'END_OF_INPUT'\nping\n\nEND_OF_INPUT"]],
    ],
    ['a note of MkDocs', '!!! note\n\n    ```sh\n    df\n    ```', [[4, 'df']]],
  ])('%s', (_name, text, commands) => expect(typed(text)).toEqual(commands));

  it('tells placeholders from redirections, patterns and templates', () => {
    expect(fill('a <Pod name> {{ ns }} [node] <x>', new Map([['pod-name', 'p']])).unfilled).toEqual([
      '{{ ns }}',
      '[node]',
      '<x>',
    ]);
    expect(
      fill(`sort <a >b; grep '<none>' [p]g; awk '{ {print} }'; d -f '{{.Id}}' # <pod>`, new Map()).unfilled,
    ).toEqual([]);
    expect(variablesNeeded(`for i in 1; do a=1; echo $i $a $NS '$no' \${B:-1} $RANDOM; done`)).toEqual(['NS']);
  });
});

describe('firedrill runbook', { timeout: 120_000 }, () => {
  it('keeps the mistakes of the runbook apart from its own gaps', async () => {
    const text = fenced(
      'kubectl get pods | grep nothing',
      'kubeclt get pods',
      'kubectl get pods --labell x',
      'kubectl logs deployment/nobody | tail',
      'helm list',
      'kubectl logs <pod> -n $NAMESPACE',
      'our-tool sync',
      'kubectl logs -f deployment/coordinator',
    );
    const more = fenced('until false; do sleep 5; done') + fenced('false');
    const { code, found } = await check((text + more).replaceAll('\n', '\r\n'), '--timeout', '20s');
    expect(found).toEqual([
      '3 wrong unknown-command',
      '4 wrong unknown-option',
      '5 wrong unknown-resource',
      '6 not-modelled not-modelled',
      '7 not-checked placeholder',
      '8 not-checked unknown-command',
      '9 not-checked never-ends',
      '12 wrong never-ends',
      '15 wrong fails',
    ]);
    expect(code).toBe(1);
  });

  it('passes with values and stubs, keeps variables, and touches no real file', async () => {
    const real = join(scratch({}), 'made');
    const text = `${fenced('APP=<app>', `mkdir -p ${real}`, 'our-tool sync', './fix.sh')}<!-- firedrill: skip -->\n${fenced('false')}${fenced('kubectl get deploy $APP -n $NAMESPACE')}`;
    const flags = '--set app=coordinator --set namespace=default --stub our-tool --stub ./fix.sh'.split(' ');
    const { code, report } = await check(text, ...flags);
    expect([code, report.counts.worked, report.skippedBlocks, existsSync(real)]).toEqual([0, 5, [9], false]);
  });

  it('exits 2 for a gap alone, annotates it, and writes a skeleton that lint accepts', async () => {
    const file = fileOf(`# A\n${fenced('false')}# Look here\n${fenced('helm list')}`);
    const yaml = join(file, '../first.yaml');
    const line = ['runbook', file, '--system', 'aitbc', '--section', 'look-here', '--github', '--write', yaml];
    const { code, out } = await firedrill(...line);
    expect(code).toBe(2);
    expect(out).toContain(
      `${file}:7: firedrill does not model this: this system has no helm\n::notice file=${file},line=7,`,
    );
    expect(readFileSync(yaml, 'utf8')).toContain('      helm list\n');
    expect(await firedrill('lint', yaml)).toMatchObject({ code: 0 });
    expect((await firedrill(...line)).code).toBe(64);
  });

  it('does not blame the runbook for what the run cannot tell', async () => {
    const lines = [
      'ps -p $(pgrep nobody)',
      'kubectl rollout undo deploy/coordinator',
      'kubectl get ...',
      'cat /proc/interrupts',
      'systemctl status',
      'kubectl logs coordinator-5d8f7c-x2k9p',
      'ssh failed-node uptime',
    ];
    const { found } = await check(`aitbc\n${lines.map((line) => fenced(line)).join('')}`);
    expect(found.map((each) => each.split(' ')[1])).toEqual([
      'not-checked',
      'not-checked',
      'not-checked',
      'not-modelled',
      'not-modelled',
      'not-checked',
      'not-checked',
    ]);
  });

  it('calls a line wrong only when no system would take it', async () => {
    const unsure = [
      'psql -U aitbc -c "SELECT pg_cancel_backend([PID])"',
      'curl "http://coordinator-0:8203/jobs/[job-id]"',
      'echo text | jq .status',
      'start http://example.com',
      'until redis-cli -h redis-0 get done | grep -q 1; do sleep 5; done',
      'redis-cli -h redis-0 get $(true)',
    ];
    const sure = ['curl "http://coordinator-0:8203/?q=rate(x[5m])"', 'redis-cli -h redis-0 get', 'sytemctl status'];
    const text = [...unsure, ...sure].map((line) => fenced(line)).join('');
    const { report } = await check(text, '--platform', 'systemd', '--timeout', '20s');
    expect(report.problems.filter(({ verdict }) => verdict === 'wrong').map(({ command }) => command)).toEqual(sure);
    expect(report.problems).toHaveLength(unsure.length + sure.length);
    expect(fill('f([PID]) [OK]', new Map([['pid', '7']])).text).toMatch(/^f\(7\)/);
  });

  it('takes one missing name for a slip, and several for a system that is described in part', async () => {
    const verdicts = async (...names) => {
      const text = names.map((name) => fenced(`kubectl get deploy/${name}`)).join('');
      return (await check(text, '--stand-ins', 'never')).report.problems.map(({ verdict }) => verdict);
    };
    expect(await verdicts('billing', 'billing')).toEqual(['wrong', 'wrong']);
    expect(await verdicts('billing', '<app>')).toEqual(['not-checked', 'not-checked']);
    expect(await verdicts('billing', 'search', 'coordinater')).toEqual(['not-checked', 'not-checked', 'wrong']);
  });

  it('looks for the process of a port on the host that has the port', async () => {
    const { code, report } = await check(fenced('lsof -ti :6379 | xargs kill'), '--platform', 'systemd');
    expect([code, report.moved]).toEqual([0, [{ line: 2, host: 'redis-0' }]]);
  });

  it('reports the wrong names that the tools take without an error', async () => {
    const lines = ['get pods -n prod', 'logs -l app.kubernetes.io/name=x', 'get pods -n monitoring', 'get cm settings'];
    const { found } = await check(`aitbc\n${lines.map((line) => fenced(`kubectl ${line}`)).join('')}`);
    expect(found.map((each) => each.split(' ')[1])).toEqual(['wrong', 'wrong', 'not-modelled', 'not-checked']);
    expect((await check(fenced('journalctl -u postgresq | tail'))).found).toEqual(['2 wrong unknown-resource']);
  });

  it('types the next lines into a shell that exec has opened', async () => {
    const lines = [
      'kubectl exec -it deploy/redis -- sh',
      'test $(hostname) = redis-0',
      'exit',
      'test $(hostname) = operator',
    ];
    expect((await check(fenced(...lines))).code).toBe(0);
  });

  it('sees an error that the exit code hides', async () => {
    const text = fenced('redis-cli get') + fenced('redis-cli -h redis-0 -p 1 ping | cat');
    expect((await check(text, '--platform', 'systemd')).found).toEqual(['2 wrong fails', '5 wrong fails']);
  });

  it('runs a command for a local server on the host that has it, unless --on is given', async () => {
    const text = `${fenced('N=$(redis-cli dbsize)', 'test $N -ge 0', 'systemctl status postgresql')}\`\`\`sql\nSELECT 1;\n\`\`\``;
    const yaml = join(scratch({}), 'first.yaml');
    const { code, report } = await check(text, '--sql', 'psql', '--write', yaml);
    expect(readFileSync(yaml, 'utf8')).toMatch(/on: "redis-0"\n.*\n +N=.*on: "postgresql-0"\n.*\n +systemctl/s);
    expect([code, report.moved.map(({ line, host }) => `${line} ${host}`)]).toEqual([
      0,
      ['2 redis-0', '4 postgresql-0', '7 postgresql-0'],
    ]);
    expect((await check(text, '--on', 'monitor')).report.counts.worked).toBe(0);
  });

  it("checks another system's runbook with stand-ins, and still finds a wrong option", async () => {
    const text = fenced(
      'kubectl -n shop rollout undo deployment/web',
      'kubectl -n shop exec sts/shop-db -- psql -d shop -c "SELECT 1"',
      'kubectl -n shop logs <pod> --tail=<count>',
      'kubectl -n shop describe configmap settings',
      'sudo systemctl restart web',
      'kubectl -n shop logs deploy/web --tial=1',
    );
    const { found, report } = await check(text);
    expect(found).toEqual(['7 wrong unknown-option']);
    expect(report.standIns).toEqual(
      expect.arrayContaining([
        { line: 2, kind: 'namespace', name: 'shop', by: 'default' },
        { line: 3, kind: 'statefulset', name: 'shop-db', by: 'postgresql' },
      ]),
    );
    expect((await check(text.replace('tial', 'tail'))).code).toBe(2);
    expect((await check(text, '--stand-ins', 'never')).report.counts.worked).toBe(0);
  });

  it('takes a missing device for a gap of the simulated host', async () => {
    const file = fileOf(fenced('smartctl -a /dev/sda'));
    expect((await firedrill('runbook', file, '--system', 'raftkv', '--on', 'operator')).out).toContain(
      ':2: not checked: Smartctl open',
    );
  });

  it('lets a step point at a heading', () => {
    const folder = scratch({ 'RUNBOOK.md': `# Fix it\n${fenced('$ df <disk>', 'output')}# Other\n${fenced('ls')}` });
    const shipped = readFileSync(
      join(import.meta.dirname, '../../scenarios/aitbc/database-connections-exhausted.yaml'),
      'utf8',
    );
    const read = (run) =>
      readScenario(
        shipped.replace('\nresolve:\n', `\nresolve:\n  - {id: published, run: "${run}"}\n`),
        join(folder, 'database-connections-exhausted.yaml'),
        knownNames(),
      );
    expect(read('disk=/\\nRUNBOOK.md#fix-it').scenario.resolve[0].run).toBe('disk=/\ndf /');
    expect(read('RUNBOOK.md#fix-it').diagnostics[0].problem).toContain('RUNBOOK.md:3 has the placeholder <disk>');
    expect(read('RUNBOOK.md#gone').diagnostics[0].problem).toContain('no shell commands under a heading "gone"');
    expect(read('GONE.md#x').diagnostics[0].problem).toContain('cannot read the runbook');
  });

  it('runs within an incident', async () => {
    const text = fenced(
      'kubectl exec deploy/postgresql -- psql -U aitbc -tc "SELECT state FROM pg_stat_activity" >states',
      '(( $(wc -l <states) > 90 ))',
    );
    expect((await check(text, '--scenario', 'database-connections-exhausted')).code).toBe(0);
    expect((await check(text)).code).toBe(1);
  });

  it.each([
    ['Only prose.', [], 'no shell commands'],
    [fenced(':'), ['--section', 'x'], 'no code under a heading'],
    [fenced(':'), ['--set', 'x'], 'NAME=VALUE'],
    [fenced(':'), ['--system', 'x'], 'there is no system x'],
  ])('refuses %j %j', async (text, flags, message) => {
    expect(await firedrill('runbook', fileOf(text), ...flags)).toMatchObject({
      code: 64,
      err: expect.stringContaining(message),
    });
  });
});

describe('any built-in system', { timeout: 120_000 }, () => {
  it.each(['raftkv', 'offload', 'aitbc'])('%s opens healthy in the shell', async (system) => {
    expect(await firedrill('shell', '--system', system, '-c', 'sleep 5; echo up')).toMatchObject({
      code: 0,
      out: 'up\n',
      err: '',
    });
  });

  it.each([
    ['commands', /^kubectl /m],
    ['metrics', /^pg_\w+ +labels: instance, job/m],
    ['marks', /^postgres-slots-exhausted$/m],
    ['faults', /^database\.sessions-leak .*idle-in-transaction/m],
  ])('has a reference of its %s', async (topic, entry) => {
    expect((await firedrill('reference', topic, '--system', 'aitbc')).out).toMatch(entry);
  });
});
