/** What a binary asks of the processor, and where it asks about it. */
import { hash } from 'node:crypto';
import { ignoreUserError } from '../../../plan/user-error.ts';
import { binaryAt } from './binaries.ts';
import { Binary } from './binary.ts';
import type { Elf } from './elf.ts';
import { type Found, machineInstructionsOf } from './machine-instructions.ts';

export interface ProcessorUse {
  readonly elf: Elf;
  readonly instructions: readonly Found[];
  /** Whether the loader or Go's runtime would refuse to run it on x86-64-v3. */
  readonly demandsMore: boolean;
}

/** The type GNU_PROPERTY_X86_ISA_1_NEEDED with the size of its value, and the bits in it up to x86-64-v3. */
const [ISA_NEEDED, UP_TO_V3] = [Buffer.from('028000c004000000', 'hex'), 0b111];
/** Files on the simulated disk are known by their code. A program that writes ever new ones must not fill the memory. */
const KNOWN_MAX = 1_024;

const known = new Map<string, ProcessorUse>();

function demandsMore({ elf, isGo }: Binary): boolean {
  if (isGo && elf.section('.go.buildinfo').includes('GOAMD64=v4')) return true;
  const note = elf.section('.note.gnu.property');
  const at = note.indexOf(ISA_NEEDED);
  return at >= 0 && (note[at + ISA_NEEDED.length] ?? 0) > UP_TO_V3;
}

function onSimulatedDisk(real: string): Binary {
  const { elf } = new Binary(real, '');
  const digests = elf.executableSegments().map((each) => `${each.address} ${hash('sha1', elf.read(each))}`);
  return new Binary(real, digests.join());
}

/** Undefined for a file that is not a whole executable or library. */
export function processorUseOf(real: string): ProcessorUse | undefined {
  try {
    const binary = real.startsWith('/proc/') ? onSimulatedDisk(real) : binaryAt(real);
    if (binary === undefined) return undefined;
    if (known.size >= KNOWN_MAX) known.clear();
    if (!known.has(binary.key)) {
      const instructions = machineInstructionsOf(binary);
      known.set(binary.key, { elf: binary.elf, instructions, demandsMore: demandsMore(binary) });
    }
    return known.get(binary.key);
  } catch (error) {
    ignoreUserError(error);
    return undefined;
  }
}
