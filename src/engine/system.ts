import type { FaultKind } from '../faults/kind.ts';
import type { Point } from '../faults/search/branch.ts';
import type { ZoneName } from '../faults/surface.ts';
import type { PlanMistake } from '../plan/contradictions.ts';
import type { UserBinary } from '../plan/own-code.ts';
import type { RunPlan } from '../plan/plan.ts';
import type { RealFiles } from '../plan/real-files.ts';
import type { Finding } from '../plan/result.ts';
import type { Decisions } from '../sim/decisions.ts';
import type { Stream } from '../sim/random.ts';
import type { Us } from '../sim/time.ts';
import type { TraceRecord } from '../sim/trace.ts';
import type { Clusters } from './clusters.ts';
import type { Deriver } from './deriver.ts';
import type { Engine } from './engine.ts';
import type { FirstRun } from './first-run.ts';
import type { Screen } from './look.ts';
import type { KnownMark } from './marks.ts';
import type { Narrator } from './narrator.ts';
import type { PlantedBug } from './planted-bug.ts';
import type { Property } from './property.ts';
import type { Subject } from './subject.ts';
import type { Workload } from './workload.ts';

/** A host of a run, to those who name and count them. Servers come first, then clients, then the operator and the monitor. */
export interface HostEntry {
  readonly name: string;
  readonly role: 'replica' | 'standby' | 'client' | 'operator' | 'monitor';
  /** Hosts that stand for one another, as a scenario names them (`all standby`). Absent: its role. */
  readonly group?: string;
  /** It is empty until a platform puts an instance there. */
  readonly isSpare?: boolean;
}

/** How a program of a user's service is started, with only the harmless values. */
export interface Launch {
  readonly host: string;
  /** Of all its arguments, variables and files, with their real values. */
  readonly digest: string;
  readonly words: readonly string[];
  readonly variables: readonly (readonly [name: string, value: string])[];
  /** The text has only harmless values. It is null unless the file is short, is a script or holds settings, and mentions no secret. */
  readonly files: readonly { readonly path: string; readonly text: string | null }[];
}

/**
 * A built-in model or a user's system. Other layers ask here, and know no system by name. Each part below serves one kind
 * of caller. `src/cluster/registry/registry.ts` lists the models.
 */
export interface System
  extends RunnableSystem,
    SearchableSystem,
    ScenarioTerms,
    DescribedSystem,
    SystemCode,
    ConfiguredSystem {}

/** What the engine needs to run a plan. */
export interface RunnableSystem {
  readonly id: string;
  /** Its own settings with their defaults; a name ends in its unit. Scenarios and plans change them under `settings`. */
  readonly settings?: Settings;
  /** Kinds of faults that only it can suffer (`ownKind`). */
  readonly faults?: readonly FaultKind[];
  /** The hosts of a plan's world, in their order. */
  hosts(plan: Pick<RunPlan, 'cluster'>): readonly HostEntry[];
  /** Builds a plan's processes in a world of their own. Nothing has run when it returns. */
  build(engine: Engine, options: BuildOptions): Subject;
  /** For a run that has ended with these findings. Undefined if a repetition would add nothing to them. */
  secondLook?(findings: readonly Finding[], subject: Subject): SecondLook | undefined;
}

/** Watches a recorded repetition of a failed run more closely than every run could afford. It must not change that run. */
export interface SecondLook {
  begin(engine: Engine): void;
  readonly pauses: { readonly atUs: readonly Us[]; act(): void };
  /** The findings of the first run, with what the repetition has shown. */
  findings(records: readonly TraceRecord[]): Finding[];
}

/** What a search needs to generate plans, to derive further ones and to shrink them. */
export interface SearchableSystem {
  /** The plan of its plain generator; `replicaCount` where a gate tries a configuration. */
  draw(seed: number, replicaCount?: number): RunPlan;
  /** The same with the product and its procedures as their documents have them, unsafe or not: `fuzz --variant literal`. */
  drawLiteral?(seed: number): RunPlan;
  /** What campaigns draw their plans with. Absent: {@link draw} alone. */
  readonly generators?: readonly Generator[];
  /**
   * The plan with more faults from a coverage point on that a run of it has reached; null for a plan that bears no more.
   * Absent: campaigns do not branch.
   */
  branch?(plan: RunPlan, point: Point, draw: Stream): RunPlan | null;
  /** The plan with earlier faults, for a seed in which none took effect. */
  hasten?(plan: RunPlan): RunPlan;
  /** Its own kinds of derived runs. Each search gets new objects. */
  derivers?(): Deriver[];
  /** What they have learned stays valid for as long as this digest is the same, also when the code changes. */
  readonly planningDigest?: string;
  readonly shrinking?: Shrinking;
  /** The fixed plans that `bench` times. */
  readonly workloads?: readonly Workload[];
}

/** What scenarios and plans may name. They are validated against this before they run. */
interface ScenarioTerms {
  /** How faithful to its documents or its code it can be (R30). Absent: `intended` and `as_built`. */
  readonly profiles?: readonly ['intended', ...string[]];
  /** Other names by which a step may name its host. */
  aliases?(plan: RunPlan): readonly string[];
  /** What keeps it from being built as a well-formed plan says, such as a body larger than a slot. */
  limits?(plan: RunPlan): readonly PlanMistake[];
  /** Marks that a campaign misses where no run reaches them. Given, a scenario may name only these and `otherMarks`. */
  readonly marks?: readonly KnownMark[];
  readonly otherMarks?: readonly string[];
  /** Keys of scenario files that it never reads, as in `cluster.slot`. `lint` warns of them. */
  readonly ignores?: readonly string[];
  /** What plans may switch off (`guards_off`). */
  readonly guards: readonly string[];
  /** Bugs that can be planted in it, each with the property that must catch it. */
  readonly mutants: readonly PlantedBug[];
  /** The parts of its disks that faults can name; `FaultSurface.zones` says where they lie. */
  readonly zones?: readonly ZoneName[];
  /** Of a user's system of programs: what its config says in the place of its scenarios. */
  readonly own?: OwnScenarios;
}

/** What reports, explanations and views say about a system. */
export interface DescribedSystem {
  /** What the system is, in a few words. */
  readonly about?: string;
  /** What a report is about, in its first sentence; `profiles` in words: "profile intended". */
  subject(profiles: string): string;
  /** What the properties that judge all of its runs come to, for `explain`. */
  readonly promise?: string;
  /** What its main properties state about a run of this plan, by id. `run` prints these below a pass. */
  invariants?(plan: RunPlan): Readonly<Record<string, string>>;
  /** What it means when one of its properties fails, by id. An id means the same in every system that has it. */
  readonly meanings: Readonly<Record<string, string>>;
  /** Its words for the explanation of a failure. Absent: faults, commands, alerts and the finding are all there is. */
  readonly narrator?: Narrator;
  /** The numbers that its nodes report, where a first run has shown that. They replace the heads of a subject's screen. */
  readonly heads?: Screen['heads'] | undefined;
  launches?(plan: RunPlan): readonly Launch[];
  /** Begins to take down what the clients of one run call and are answered (`--history`). */
  history?(): History;
}

/** The code of a user's system, which bundles and attestations identify and coverage counts. Models have none of this. */
export interface SystemCode {
  /** Of a user's code: a bundle that ends otherwise after a change of it is no sign of nondeterminism. */
  readonly digest?: string;
  /** Names the kept run without faults. It stays the same only while the config and all that this run has read do. */
  readonly baselineId?: string;
  /** Only with Linux programs: the digests of the binaries and libraries by path, the `processor` and the `kernel`. */
  readonly environment?: Readonly<Record<string, string>>;
  /** What each of its plans takes from the run without faults, which a worker or a replay does not make. */
  readonly learned?: Pick<RunPlan, 'routineEnds' | 'followersTake'>;
  /** What its Linux programs have seen of the real files. */
  readonly realFiles?: RealFiles;
  /** The user's files that its programs have loaded so far. Absent where Node itself loads them. */
  scripts?(): readonly CompiledScript[];
  /** The executables and libraries with the code of the user's services. */
  binaries?(): readonly UserBinary[];
}

/** What `explore`, `fuzz` and `gate` must know about a user's definition before they run it or trust a pass. */
interface ConfiguredSystem {
  readonly firstRun?: FirstRun;
  /** The values of each of its `settings`, as plans have them, apart from the settings that shape its clusters. */
  readonly listedValues?: Readonly<Record<string, readonly string[]>>;
  /** Of a config with several clusters. The system of each cluster has it too. */
  readonly clusters?: Clusters<System>;
  /** What the nodes did in that run, if it has passed. The sorts are those of their requests to outside hosts. */
  readonly seen?: {
    readonly hasFiles: boolean;
    readonly havePeersTalked: boolean;
    readonly requestSorts: readonly string[];
  };
  /** Whether `atEnd` may change variables of the config. In a further job, such a change would be lost. */
  needsOneProcess?(): boolean;
  /** Whether a user's definition has one of the ready workloads. */
  readonly hasWorkload?: boolean;
  /** How long its clients work at least. */
  readonly durationMs?: number;
  /** Of a user's system of programs. */
  readonly scope?: Scope;
}

/** What a verdict about a system rests on. */
export interface Scope {
  readonly hasClient: boolean;
  /** The kind of its workload. */
  readonly workload?: string;
  /** Its definition does not demand that data survives a restart of all services. */
  readonly isInMemory: boolean;
}

interface OwnScenarios {
  cluster(): Partial<RunPlan['cluster']>;
  /** What the config and the seed choose for the disks. */
  settings(seed: number, scenario: string): Settings;
  /** The kinds of faults that mean something to it. The others need a replicated model. */
  readonly faultKinds: readonly string[];
  /** Its Prometheus rule files. */
  readonly rules: readonly { readonly file: string; readonly text: string }[];
  /** Values for the placeholders of its runbooks. */
  readonly values: Readonly<Record<string, string>>;
  /** The digests of what its services are made of in a release; '' stands for the one that runs at first. */
  digests(release: string): Record<string, string>;
  /** A line for each part of its manifests that is not simulated, and for each set that keeps no data. */
  readonly notices: readonly string[];
  /** What the runs of this process have read in a release. The files in `also` are added with their present digests. */
  filesRead(release: string, also?: FilesRead): FilesRead;
  /** The executables and libraries of a release. */
  binariesIn(release: string): readonly UserBinary[];
  /** The tags of the releases that any of its services has. */
  readonly releases: readonly string[];
  readonly startWallMs: number;
  /** Of a system with a workload, on which the standard incidents run. */
  readonly replicated?: {
    /** The numbers of the hosts that make up the cluster. */
    readonly nodes: readonly number[];
    /** How many of them vote at the start, and the marks of the standard incidents that so few cannot reach. */
    readonly voters: number;
    readonly unreachable: readonly string[];
    /** Where all nodes are pods: the hosts of each set, by their ordinals. Only a stateful set can stop halfway. */
    readonly sets?: readonly { readonly hosts: readonly number[]; readonly isStateful: boolean }[];
    /** The kinds of faults that its config allows. */
    readonly faults: readonly string[];
    /** Whether its `faults` list an action that may run at any time. */
    readonly hasActions: boolean;
    /** What its incidents cannot aim at or check, in sentences. Empty if it has `state`. */
    readonly caveats: readonly string[];
    /** The standard incidents that cannot apply to it, each with the reason. */
    readonly unfit: Readonly<Record<string, string>>;
    /** The scripts of `operations.recovery` by their ids, and the folder in which they name runbooks. */
    readonly recovery: { readonly steps: Readonly<Record<string, string>>; readonly root: string };
    /** What a scenario file can use as `$NAME`. */
    readonly tolerates: Readonly<Record<string, number>>;
    /** The tag of the release that runs at first, and those that all nodes have. */
    readonly release: string;
    readonly releases: readonly string[];
  };
}

/** The digests of real files, by host and by the path that its programs use. */
export type FilesRead = Record<string, Record<string, string>>;

/** A file as V8 has compiled it, for `fuzz --coverage`. */
export interface CompiledScript {
  /** What V8 calls it, and the real file. */
  readonly name: string;
  readonly file: string;
  text(): string;
  /** The line of the file for a place in the text; undefined for code that a compiler added. */
  lineOf(line: number, column: number): number | undefined;
}

/** What only a system knows of how its plans get smaller (R26). */
export interface Shrinking {
  /** Plans in which less has to happen before its rare paths are reached, the boldest first. */
  tighter?(plan: RunPlan): readonly RunPlan[];
  /** The plan with plain settings. */
  calmer?(plan: RunPlan): RunPlan;
  /** Sets of replicas, each ascending, that would make a cluster without the others. */
  fewerReplicas?(plan: RunPlan): readonly (readonly number[])[];
  /** Kinds of messages whose `id1` counts one client's requests, and not the operations of all. */
  readonly clientMessages?: readonly string[];
}

/** Model and operations as docs/reference/histories.md has them. */
export interface History {
  readonly model: string;
  /** The kind and the options of a user's workload. */
  readonly workload?: object;
  /** Comes back to the system in {@link BuildOptions}. */
  readonly observer: Observer;
  operations(): readonly object[];
}

/** A way from a seed to a plan: `--strategy NAME` takes it alone, the default in proportion to its share. */
export interface Generator {
  readonly name: string;
  readonly share: number;
  readonly draw: (seed: number) => RunPlan;
  /** Of a mixture: the strategy to which it gives this seed. */
  strategyOf?(seed: number): string;
  /** The derived runs of a search with this strategy alone. */
  derivers?(): Deriver[];
}

type Settings = Readonly<Record<string, number | string>>;

export interface BuildOptions {
  /** The system's defaults, with what the plan changes. */
  readonly settings: Settings;
  /** The trace keeps its texts. */
  readonly recording: boolean;
  /** Hosts keep journals. */
  readonly logging: boolean;
  readonly decisions: Decisions | null;
  /** Collects {@link Subject.features}. */
  readonly coverage: boolean;
  /** To stand behind the properties and hear what they hear. */
  readonly observer: Observer | null;
}

/** Hears what the system's properties hear, after them; a function is given the time. It must not change the run. */
export type Observer = Property | ((truth: { nowUs(): Us }) => Property);
