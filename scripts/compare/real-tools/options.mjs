// Writes src/platform/host/real-options.ts: the options and subcommands that the real tools name in their help. Started by
// `record.sh options`.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';

const said = (script) => spawnSync('bash', ['-c', `{ ${script}; } 2>&1`], { encoding: 'utf8', input: '' }).stdout;
const words = (text) => text.split(/\s+/).filter(Boolean);
const all = (text, pattern) => [...text.matchAll(pattern)].map((match) => match[1]);
const options = (script) => all(said(script), /(?<=^|[\s[,|(])(--[A-Za-z][\w.-]*\w|-[A-Za-z0-9#](?![\w-]))/g);
const clusters = (script) =>
  all(said(script), /\[-([\w#]{2,})\]/g).flatMap((each) => [...each].map((one) => `-${one}`));
const completed = (line) => words(said(`COMP_LINE='${line}' COMP_POINT=${line.length} aws_completer`));

const table = new Map();
for (const name of words(`chronyc df dmesg ethtool free iftop iostat iotop journalctl mpstat mtr nc pgrep ping pkill
  resize2fs rsync smartctl ss systemctl tcpdump top uptime vmstat psql pg_dump pg_isready redis-cli`)) {
  table.set(name, [...options(`${name} --help`), ...clusters(`${name} --help`)]);
}
table.set('pidof', options('pidof -h'));
table.set('ps', options('ps --help all'));
table.set('curl', options('curl --help all'));
table.get('systemctl').push(...all(said('systemctl --help'), /^ {2}([a-z][a-z-]+)/gm));
table.get('chronyc').push(...all(said('chronyc help'), /^([a-z]+)/gm));
table.set('openssl', words(said('openssl list -commands')));
table.set('openssl x509', all(said('openssl x509 -help'), /^ (-\w+)/gm));

const verbs = (command) => all(said(`${command} --help`), /^ {2}([a-z][a-z-]+) {2,}/gm);
const flags = (script) => options(`${script} | grep -oE '^ +(-., )?--[a-z-]+'`);
table.set('docker', [...verbs('docker'), ...flags('docker --help')]);
for (const verb of words('exec images inspect logs ps pull restart start stats stop')) {
  table.set(`docker ${verb}`, flags(`docker ${verb} --help`));
}
table.set('kubectl', [...verbs('kubectl'), ...flags('kubectl options')]);
for (const verb of words('rollout set top')) table.set(`kubectl ${verb}`, verbs(`kubectl ${verb}`));
for (const verb of words(
  `apply delete describe drain exec get logs patch scale wait rollout+history rollout+status rollout+restart rollout+undo
  set+env set+image set+resources top+pod top+node`,
)) {
  const command = `kubectl ${verb.replace('+', ' ')}`;
  table.set(command, flags(`${command} --help`));
}

const global = completed('aws --');
table.set('aws', [...completed('aws '), ...global]);
for (const name of ['cloudwatch', 'ec2', 'ec2 wait', 'route53', 's3'])
  table.set(`aws ${name}`, completed(`aws ${name} `));
for (const name of words(`s3+ls cloudwatch+get-metric-statistics route53+change-resource-record-sets ec2+describe-instances
  ec2+stop-instances ec2+start-instances ec2+modify-instance-attribute ec2+wait+instance-stopped ec2+wait+instance-running
  ec2+create-placement-group ec2+modify-instance-placement ec2+describe-instance-topology ec2+describe-volumes
  ec2+modify-volume`)) {
  const command = `aws ${name.replaceAll('+', ' ')}`;
  table.set(
    command,
    completed(`${command} --`).filter((word) => !global.includes(word)),
  );
}

const rows = [...table].sort().map(([name, found]) => {
  if (found.length === 0) throw new Error(`${name} says nothing: is it installed?`);
  return `  ['${name}', '${[...new Set(found)].sort().join(' ')}'],\n`;
});
writeFileSync(
  new URL('../../../src/platform/host/real-options.ts', import.meta.url),
  `/** Options and subcommands of the real tools, from their help. Written by \`scripts/compare/real-tools/record.sh options\`. */
// biome-ignore format: one row a command
export const REAL_OPTIONS: ReadonlyMap<string, string> = new Map([\n${rows.join('')}]);\n`,
);
