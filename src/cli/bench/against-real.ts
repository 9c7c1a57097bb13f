/** Compares the CPU time of a put on three nodes of etcd in the simulation with that on real processes on loopback. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makePuts } from '../../commands/assembly/bench/puts.ts';
import { simulatedPuts } from '../../commands/assembly/bench/workloads.ts';
import { watch } from './watch.ts';

export const AGAINST_REAL = 'linux-against-real';
const PUTS = 1_500;
/** A simulated run also boots the cluster. The cost of a run with so few puts is taken off for that. */
const FEW_PUTS = 16;
const PAIRS = 3;

/** Both figures include the client. They are those of the pair with the median ratio. */
export interface Comparison {
  readonly name: string;
  readonly simulatedCpuMsPerPut: number;
  readonly realCpuMsPerPut: number;
  readonly ratioToReal: number;
}

async function freeUrls(count: number): Promise<string[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const urls = servers.map((server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return urls;
}

function startNode(folder: string, index: number, url: string, peers: readonly string[]): ChildProcess {
  const words = [
    `--name=n${index}`,
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=${peers[index]}`,
    `--initial-advertise-peer-urls=${peers[index]}`,
    `--initial-cluster=${peers.map((peer, each) => `n${each}=${peer}`).join()}`,
  ];
  // Variables such as ETCD_DATA_DIR would point it at the user's own data.
  return spawn('etcd', words, { cwd: folder, stdio: 'ignore', env: { PATH: process.env['PATH'] } });
}

function usedSeconds({ pid }: ChildProcess): number {
  const [utime, stime] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ').slice(11);
  return (Number(utime) + Number(stime)) / 100;
}

async function cpuSecondsOf(work: () => Promise<void>, nodes: readonly ChildProcess[] = []): Promise<number> {
  const ofNodes = (): number => nodes.reduce((sum, node) => sum + usedSeconds(node), 0);
  const [time, before] = [watch(), ofNodes()];
  await work();
  return time().cpuSeconds + ofNodes() - before;
}

async function realSeconds(): Promise<number> {
  const urls = await freeUrls(6);
  const peers = urls.splice(3);
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-bench-'));
  const nodes = urls.map((url, index) => startNode(folder, index, url, peers));
  const ended = Promise.allSettled(nodes.map((node) => once(node, 'exit')));
  try {
    await makePuts(urls, FEW_PUTS);
    return await cpuSecondsOf(() => makePuts(urls, PUTS), nodes);
  } finally {
    for (const node of nodes) node.kill('SIGKILL');
    await ended;
    rmSync(folder, { recursive: true, force: true });
  }
}

export async function compareWithReal(report: (line: string) => void): Promise<Comparison> {
  const [short, long] = [await simulatedPuts(FEW_PUTS), await simulatedPuts(FEW_PUTS + PUTS)];
  const rounded = (value: number): number => Number(value.toFixed(3));
  const pairs: Comparison[] = [];
  // The simulation is warm from its runs without faults, so the real client gets warm too.
  await realSeconds();
  for (let seed = 1; seed <= PAIRS; seed++) {
    const simulated = (await cpuSecondsOf(() => long(seed))) - (await cpuSecondsOf(() => short(seed)));
    const real = await realSeconds();
    report(`${AGAINST_REAL}: ${PUTS} puts cost ${rounded(simulated)} CPU s simulated, and ${rounded(real)} for real`);
    pairs.push({
      name: AGAINST_REAL,
      simulatedCpuMsPerPut: rounded((1_000 * simulated) / PUTS),
      realCpuMsPerPut: rounded((1_000 * real) / PUTS),
      ratioToReal: rounded(simulated / real),
    });
  }
  return pairs.sort((one, other) => one.ratioToReal - other.ratioToReal)[Math.floor(PAIRS / 2)]!;
}
