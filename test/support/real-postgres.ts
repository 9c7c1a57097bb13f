import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { POSTGRES } from '../../src/programs/servers/postgres/install.ts';
import { findBinary } from '../../src/programs/toolchain/binaries.ts';

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/** An ordinary PostgreSQL on a free port, as a developer's tests would use it. It asks for the password. */
export async function realPostgres(password: string) {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-postgres-'));
  chmodSync(folder, 0o777);
  writeFileSync(join(folder, 'password'), password);
  const [bin, port] = [dirname(findBinary(POSTGRES)), await freePort()];
  const user = process.getuid!() === 0 ? { uid: 65_534, gid: 65_534 } : {};
  const run = (program: string, ...args: string[]) =>
    void execFileSync(join(bin, program), ['-D', 'data', ...args], { cwd: folder, stdio: 'ignore', ...user });
  run('initdb', '-U', 'postgres', '-N', '-E', 'UTF8', '--locale=C', '-A', 'scram-sha-256', '--pwfile=password');
  run('pg_ctl', '-o', `-h 127.0.0.1 -p ${port} -k ${folder} -c fsync=off`, 'start');
  return {
    url: `postgres://postgres:${password}@127.0.0.1:${port}/postgres`,
    socketUrl: `postgres://postgres:${password}@/postgres?host=${folder}&port=${port}`,
    stop() {
      run('pg_ctl', '-m', 'immediate', 'stop');
      rmSync(folder, { recursive: true });
    },
  };
}
