/** Hides the real processor from the code of a process, or says why the run is tied to the real machine. */

import { factsIn } from '../../../plan/facts/fact-log.ts';
import { addNotice } from '../../../plan/facts/notices.ts';
import { LimitReached, SIGNAL } from '../abi.ts';
import type { LinuxHost } from '../host.ts';
import { processorUseOf } from '../symbols/processor-needs.ts';
import { memoryCall } from '../tracing/address-space.ts';
import { changeWatchedPage } from '../tracing/generated-code.ts';
import { answerQuestion, setTraps } from '../tracing/instructions.ts';
import { placeOf } from '../tracing/place.ts';
import { PROCESSOR_NAME, realProcessorName } from '../tracing/processor.ts';
import { REGISTER, STOP } from '../tracing/tracee.ts';
import type { CodeMapping, Thread } from './tasks.ts';

/** By executable, a library of it that the loader would refuse on our processor. This outlasts a run. */
const demandingLibraries = new Map<string, string>();

function tie({ surroundings: { world } }: LinuxHost, reason: string): void {
  if (factsIn(world).countOf('ties', { reason }) === 0) addNotice(world, 'ties', { reason });
}

/** To be called before the first instruction of a program, and before {@link hideProcessor}. */
export function chooseProcessor(host: LinuxHost, { tracee, process }: Thread, real: string): void {
  const { addon } = host;
  for (const reason of addon.ties) tie(host, reason);
  const demanding = processorUseOf(real)?.demandsMore ? process.executable : demandingLibraries.get(process.executable);
  tracee.space.seesRealProcessor = addon.showsRealProcessor || demanding !== undefined;
  if (demanding !== undefined)
    tie(
      host,
      `${demanding} needs more than ${PROCESSOR_NAME}, and sees the real processor (${realProcessorName(addon)})`,
    );
}

/** To be called when a thread has mapped code from a file privately, before any of that code runs. */
export function hideProcessor(host: LinuxHost, { tracee, process }: Thread, code: CodeMapping): void {
  const use = processorUseOf(code.real);
  if (use === undefined) return;
  if (use.demandsMore && !tracee.space.seesRealProcessor) {
    demandingLibraries.set(process.executable, code.path);
    host.surroundings.conditions.askForRepetition();
    throw new LimitReached(`loads ${code.path}, which needs more than ${PROCESSOR_NAME}`);
  }
  // A library may leave the question to glibc, as libm does.
  if (code.path === process.executable && use.instructions.some(({ kind }) => kind === 'avx-512'))
    tie(host, `${code.path} has instructions of AVX-512, and does not ask whether the processor has them`);
  const bias = use.elf.biasOf(code);
  const placed = use.instructions.map(({ kind, address }) => ({ kind, address: bias + address }));
  setTraps(
    tracee,
    placed.filter(({ address }) => code.address <= address && address < code.address + code.length),
  );
}

/** Deals with a stop that only serves to hide the machine, and says whether it was one. It takes no time and draws no number. */
export function answerForMachine(host: LinuxHost, { tracee, process }: Thread, stop: number): boolean {
  if (stop === STOP.atCall) {
    const result = memoryCall(tracee);
    if (result !== undefined) tracee.set(REGISTER.rax, result);
    return result !== undefined;
  }
  if (stop !== SIGNAL.SIGSEGV) return false;
  const onMissed = (): void =>
    tie(
      host,
      `${process.executable} runs cpuid at ${placeOf(tracee)}, where only a processor with cpuid_fault can hide it`,
    );
  return changeWatchedPage(tracee) || answerQuestion(tracee, onMissed);
}
