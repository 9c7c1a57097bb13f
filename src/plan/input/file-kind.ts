export const FILE_KINDS = [
  'scenario',
  'rules',
  'policy',
  'configuration',
  'plan',
  'bundle',
  'history',
  'accepted',
] as const;
export type FileKind = (typeof FILE_KINDS)[number];

/** In the order in which they are tried: a bundle holds a plan, and a plan may hold the text of rules. */
const SIGNS: readonly (readonly [FileKind, RegExp])[] = [
  ['history', /"format"\s*:\s*"firedrill-history"/],
  ['bundle', /^\s*\{[\s\S]*"(firedrill|checksum|expected)"\s*:/],
  ['plan', /^\s*\{[\s\S]*"(startWallMs|faultPhaseUs|workload)"\s*:/],
  ['rules', keys('groups')],
  ['scenario', keys('inject|covers|must_reach|diagnose|plan')],
  ['policy', keys('rehearsals|drawn|canaries')],
  // Every policy has a name.
  ['accepted', /^(?!(.*\n)?name *:)(.*\n)?waivers *:/s],
  ['policy', keys('waivers|scenarios|random')],
  ['configuration', keys('cluster-size|[a-z-]+-ms|fsync|queue-depth')],
  ['history', /:invoke\b/],
  ['scenario', /^(id|system):/im],
  ['policy', /^version:/im],
  ['configuration', /^(network|disk):/im],
];

/** What a file is meant to be, by the keys that it has. It is not parsed: a broken file has a kind, too. */
export function kindOfText(text: string): FileKind | undefined {
  return SIGNS.find(([, sign]) => sign.test(text))?.[0];
}

function keys(names: string): RegExp {
  return new RegExp(`(^[ \\u00a0]{0,2}|^[^#\\n]*[{,] ?|")(${names})["']? *:`, 'im');
}
