import { spawn } from 'node:child_process';
import { UserError } from '../../plan/user-error.ts';

const OPENERS: Readonly<Partial<Record<NodeJS.Platform, readonly string[]>>> = {
  darwin: ['open'],
  win32: ['cmd', '/c', 'start', '""'],
};
const OPENER = ['xdg-open'];

/** Shows a file with the program that the system has for it, which goes on by itself. Throws a `UserError` where there is none. */
export async function openFile(path: string): Promise<void> {
  const [command = '', ...args] = OPENERS[process.platform] ?? OPENER;
  const child = spawn(command, [...args, path], { detached: true, stdio: 'ignore' });
  await new Promise<void>((settle, refuse) => {
    child.once('spawn', settle);
    child.once('error', () => refuse(new UserError(`cannot open ${path}: there is no ${command}`, 'open it yourself')));
  });
  child.unref();
}
