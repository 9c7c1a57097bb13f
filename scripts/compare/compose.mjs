// Compares firedrill's reading of Compose files with that of `docker-compose config`, which needs no engine. Build first.
//
//   node scripts/compare/compose.mjs FILE ...

import { spawnSync } from 'node:child_process';
import { isDeepStrictEqual } from 'node:util';

const built = new URL('../../dist/', import.meta.url).href;
const { refusalsOf } = await import(`${built}programs/containers/compose/refusals.js`);
const { projectOf } = await import(`${built}system/definition/compose.js`);

// biome-ignore format: a table
const PLAIN_KEYS = [
  'image', 'command', 'entrypoint', 'user', 'working_dir', 'hostname', 'container_name', 'restart', 'init', 'read_only',
  'stop_signal', 'tmpfs', 'links',
];

const mapValues = (table, change) =>
  Object.fromEntries(Object.entries(table).map(([key, value]) => [key, change(value)]));

/** The values that firedrill uses, in one form for both readers. */
function valuesOf(service, environment) {
  const { depends_on = {}, networks = { default: null }, volumes = [], healthcheck } = service;
  return {
    ...Object.fromEntries(PLAIN_KEYS.map((key) => [key, service[key] || undefined])),
    environment: Object.fromEntries(Object.entries(environment ?? {}).filter(([, value]) => value !== null)),
    depends_on: mapValues(depends_on, ({ condition }) => condition),
    networks: mapValues(networks, (network) => network?.aliases ?? []),
    volumes: volumes.map(({ type, source, target, read_only }) => [type, source, target, read_only === true]),
    healthcheck: healthcheck?.test,
  };
}

function* differencesIn(project, theirs) {
  if (project.name !== theirs.name) yield `name: ${project.name}, and not ${theirs.name}`;
  for (const name of new Set([...project.services.keys(), ...Object.keys(theirs.services)])) {
    if (!project.services.has(name) || !theirs.services[name]) {
      yield `only one reader has the service ${name}`;
      continue;
    }
    const expected = valuesOf(theirs.services[name], theirs.services[name].environment);
    for (const [key, value] of Object.entries(valuesOf(project.services.get(name), project.environmentOf(name))))
      if (!isDeepStrictEqual(value, expected[key]))
        yield `${name}.${key}: ${JSON.stringify(value)}, and not ${JSON.stringify(expected[key])}`;
  }
}

function agrees(file) {
  const real = spawnSync('docker-compose', ['-f', file, 'config', '--format', 'json'], { encoding: 'utf8' });
  if (real.status !== 0) throw new Error(`docker-compose fails: ${real.error?.message ?? real.stderr}`);
  const project = projectOf([file], {});
  // Its output is a Compose file again, so it doubles each dollar sign.
  const differences = [...differencesIn(project, JSON.parse(real.stdout.replaceAll('$$', () => '$')))];
  const refused = [...new Set([...refusalsOf(project)].map(({ key }) => key))].join(', ') || 'nothing';
  console.log([`${file}: ${project.services.size} services; refused: ${refused}`, ...differences].join('\n  '));
  return differences.length === 0;
}

const files = process.argv.slice(2);
const agreeing = files.filter((file) => {
  try {
    return agrees(file);
  } catch (error) {
    console.log(`${file}: ${error.message}`);
    return false;
  }
});
console.log(`${agreeing.length} of ${files.length} files agree`);
process.exitCode = agreeing.length === files.length ? 0 : 1;
