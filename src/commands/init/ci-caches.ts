/** The steps with which the CI jobs of a cluster keep what they download, and what firedrill has worked out. */
import type { CiStep } from './toolchains.ts';

/** GitLab caches only files in the project. The build hands on nothing from `reports`, and Go ignores folders with a dot. */
const ON_GITLAB = '$PWD/reports/.cache';

/** GitHub's action for Go has a cache of its own, so Go has no folders here. */
const TOOLS = [
  {
    name: 'maven',
    command: /\bmvnw?'? /,
    folders: ['~/.m2/repository', '~/.m2/wrapper'],
    files: "'**/pom.xml'",
    variables: `MAVEN_OPTS="$MAVEN_OPTS -Dmaven.repo.local=${ON_GITLAB}/maven"`,
  },
  {
    name: 'gradle',
    command: /\bgradlew?'? /,
    folders: ['~/.gradle/caches/modules-2', '~/.gradle/wrapper'],
    files: "'**/*.gradle*', '**/gradle-wrapper.properties', '**/*.versions.toml'",
    variables: `GRADLE_USER_HOME="${ON_GITLAB}/gradle"`,
  },
  {
    name: 'cargo',
    command: /\bcargo /,
    folders: ['~/.cargo/registry', '~/.cargo/git'],
    files: "'**/Cargo.lock', '**/Cargo.toml'",
    variables: `CARGO_HOME="${ON_GITLAB}/cargo"`,
  },
  {
    name: 'go',
    command: /\bgo (-C \S+ )?(build|install)\b/,
    folders: [],
    files: '',
    variables: `GOMODCACHE="${ON_GITLAB}/go" GOFLAGS="$GOFLAGS -modcacherw"`,
  },
];

/** For the job that runs this build script. */
export function downloadCaches(isGithub: boolean, script: string): CiStep[] {
  return TOOLS.filter(({ command }) => command.test(script)).flatMap(
    ({ name, folders, files, variables }): CiStep[] => {
      if (!isGithub) return [`export ${variables}`];
      const prefix = `firedrill-${name}-`;
      const inputs = { path: folders.join('\n'), key: `${prefix}\${{ hashFiles(${files}) }}`, 'restore-keys': prefix };
      return folders.length === 0 ? [] : [{ uses: 'actions/cache@v6', inputs }];
    },
  );
}

/**
 * Only for GitLab. On GitHub a cache of a job in a container is of no use to one outside, which has another home and compression.
 * firedrill unpacks images into its cache. They may be private, and others can read a CI cache, so it is then not kept.
 */
export function ownCache(hasPackage: boolean, hasImages: boolean): CiStep[] {
  const variables = [
    ...(hasPackage ? [`npm_config_cache="${ON_GITLAB}/npm"`] : []),
    ...(hasImages ? [] : [`FIREDRILL_CACHE="${ON_GITLAB}/firedrill"`]),
  ];
  return variables.length === 0 ? [] : [`export ${variables.join(' ')}`];
}
