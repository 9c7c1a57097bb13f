/** Recognises secrets by their names, for `record` and `init`, which must keep them out of the files that they write. */

const SECRET_NAME =
  /secret|passw|passphrase|passcode|pwd|token|(admin|db|key|mail|pg|require|root|smtp|store|user)pass|masterauth|_pat$|(api|app|access|account|auth|license|master|signing)key|private|credential|signature|authoriz|jwt|encrypt|mnemonic|sess(ion)?id|(access|backup|mfa|pin|recovery|reset|security|verification)_?(code|answer)|(^|_)(pass|pw|key|salt|pepper|auth|bearer|cookie|session|sess|sid|sig|dsn|hash|digest|otp|totp|pin|cvv|cvc|hmac|seed|webhook)s?\d?($|_)/;
/** These endings describe a secret, and hold none. */
const ABOUT_A_SECRET =
  /(^|_)(expir\w*|ttl|in|at|on|time|timeout|age|lifetime|duration|seconds|minutes|hours|days|ms|length|size|limit|rounds|factor|type|kind|mode|method|name|path|file|dir|url|uri|host|port|domain|prefix|header|issuer|audience|alg|algorithm|provider|strategy|enabled|required|secure|status|store|driver|version|count|policy|site|source|mechanism)$|(^|_)(idempotency|sort|foreign|primary|public)_key|^(max|total|prompt|completion|input|output)_tokens$/;
/** Unlike `key`, `session` or `hash`, these names have no everyday meaning in settings. */
const CREDENTIALS = [
  /secret|passw|passphrase|passcode/,
  /(token|credential|pwd|masterauth|mnemonic|(admin|db|key|mail|pg|require|root|smtp|store|user)pass)s?(_?\d+|_value|_base64|_hex)?$/,
  /(api|app|access|account|admin|auth|client|cluster|encrypt(ion)?|gossip|hmac|jwt|license|master|private|shared|signing|ssh)_?keys?(_?\d+|_value|_base64|_hex)?$/,
  // What follows says whose it is, as in `API_KEY_PROD`. Most other words describe it, as in `token_bucket`.
  /(token|api_?key)_(for_\w+|admin|root|peers?|prod|production|staging|dev|test|old|new|previous|next|primary|secondary)$/,
  /(^|_)(creds|(admin|bind|root)pw|(erlang_|release_|set)cookie|nkey_seed)$/,
  /(^|_)((?<!(proxy|cgi|grpc|uwsgi)_)pass|pw|psk|salt|pepper|pin|bearer|jwt)_?\d*$/,
];
/** More endings that describe a secret, as in `password_encryption`. */
const ABOUT_A_CREDENTIAL =
  /_(authentication|encryption|encoder|class|command|format|location|interval|iterations|prompt|label|field|ref|env|namespace|manager|backend|engine|region|endpoint)$/;
/** Settings of clusters, in which a word such as seed, private or token has another meaning. */
const CLUSTER_TERMS = [
  /(?<![a-z])(seeds?|private|auth)_(node|host|hostname|peer|member|broker|endpoint|ip|ipv[46]|addr|address|addresse|dns|net|network|subnet|cidr|interface|iface|zone)s?(?![a-z])/g,
  /seed_(servers?|list)|(random|rng)_seed|hash_(slot|ring|tag|function|bucket|partition)s?/g,
  /(initial|initial_cluster|num)_tokens?|token_(ring|range)s?|(partition|routing|shard)_key|key_(space|(de)?serializer|converter)/g,
];
/** An IP address, a host with a port or a domain, or a short numbered name such as `node-2`. */
const ADDRESS = /^(\w+:\/\/)?([\w.-]+:\d{2,5}|[a-z\d-]+(\.[a-z\d-]+)+(\/\d+)?|[a-z-]{1,12}\d{1,2})$/;
const KEY_FILE = /^[\w./-]+\.(pem|key|crt|p12|jks)$/;

/** The password of a URL or of `--user`, a long key in the place of a URL's user, the logins of Go's and Oracle's drivers, and those of HTTP. */
const LOGINS = [
  /:\/\/[^\s:/]*:([^\s/]+)@/dg,
  /:\/\/[\w.-]*:(?!\d+\/)([\w+=-]*\/[\w+=/-]*)@/dg,
  /(?<!\S)(?:-u|--user)[ =]["']?[\w.@-]+:([^\s"']+)/dg,
  /(?:user(?:name|info)?|login)=["']?(?!\d+:\d+\b)[\w.@-]+:(?!\/\/)([^\s"']+)/dgi,
  /(?:https?|wss?|nats|rediss?):\/\/([^\s:/@]{12,})(?::[^\s/]*)?@/dg,
  /(?<![^\s="'])[\w.@-]+:(?!\/\/)(\S+)@(?:tcp\d?\(|unix\(|\/)/dg,
  /(?<![^\s="',])[\w.-]+:(?!\/\/)([^\s@,]{8,})@[\w.-]+:\d{2,5}\b/dg,
  /\bnats:\/\/([^\s:/@]+)@/dg,
  /\bjdbc:oracle:\w+:\w+\/(\S+)@/dg,
  /\bBearer ([\w.~+/=-]{12,})/dg,
  /authorization\W{1,6}(?:Basic|Bearer|Token) ([\w.~+/=-]{6,})/dgi,
];
/** Passwords without a name that says so: in Redis's ACLs and Sentinel's settings, and in an element of XML. */
const PASSWORDS = [
  / >(?<=^user .{1,200})(\S+)/dgm,
  /\bauth-pass \S+ +"?([^\s"]+)/dg,
  /<[\w.-]*(?:password|secret|token)>([^\s<]+)<\//dgi,
];
/** An entry of JAAS has a module, whose class may have any name, a flag and options. */
const JAAS_ENTRY = /LoginModule|jaas|\b(required|requisite|sufficient|optional)[\s\\]+[\w.@-]+\s*=/i;
/** A login module of JAAS lists its users as `user_NAME="PASSWORD"`. */
const JAAS_USER = /\buser_[\w.@-]+\s*=\s*(?:\\"(.+?)\\"|"((?:[^"\\]|\\.)+)"|'([^']+)'|([^\s;"']+))/dg;
/** What stands before a value: in connection strings, queries and code, in a command, and in a line of YAML or of headers. */
const SETTINGS = [
  /(?<![\w.-])([\w.-]+)(?:["']?\s*(?::|=>)\s*(?=["'])| *= *)/g,
  /(?<!\S)--?([a-z][\w.-]*) +(?![-$ ])/g,
  /^[ \t]*([\w.-]+): +(?=\S+$)/gm,
];
const VALUE = /"((?:[^"\\]|\\.|"")*)"|'((?:[^'\\]|\\.|'')*)'|\{((?:[^}]|\}\})*)\}|((?:(?![&,][\w.-]+=)[^\s;"])+)/dy;
/** Between semicolons, a value may have spaces. */
const VALUE_IN_LIST = /([^;"'{\n][^;\n]*)/dy;

export const snake = (key: string): string =>
  key
    .replace(/([a-z\d])([A-Z])/g, '$1_$2')
    .replace(/[^A-Za-z\d]+/g, '_')
    .replace(/^_|_$/g, '')
    .toLowerCase();

/** `users.settings>apiKey` is a field inside a column. A table such as `sessions` makes its id and value secret. */
export function isSecretName(key: string): boolean {
  const [outer = '', ...inner] = key.split('>');
  const own = /\.(id|value|code)$/.test(outer) ? outer : outer.replace(/^.*\./, '');
  const names = [own, ...inner].map(snake);
  return !ABOUT_A_SECRET.test(names.at(-1)!) && names.some((name) => SECRET_NAME.test(withoutClusterTerms(name)));
}

const describesSecret = (key: string): boolean =>
  ABOUT_A_SECRET.test(snake(key)) || ABOUT_A_CREDENTIAL.test(`_${snake(key)}`);

/** Whether the name alone shows that its value is a secret. */
function namesCredential(key: string): boolean {
  const name = withoutClusterTerms(snake(key));
  return CREDENTIALS.some((pattern) => pattern.test(name)) && !describesSecret(key);
}

const withoutClusterTerms = (name: string): string =>
  CLUSTER_TERMS.reduce((rest, term) => rest.replace(term, ''), name);

/** One key in 64 begins with a slash in base64, but it has padding, or no word follows the slash. */
const BASE64_KEY = /^\/(?![A-Z]?[a-z]{2,}\d{0,2}(\/[^=]*)?$)(?=.*[A-Z])(?=.*[a-z])[A-Za-z\d+/]{15,}=*$/;

const isPath = (word: string): boolean => /^(file:\/\/|\.{0,2})\//.test(word) && !BASE64_KEY.test(word);

/** The path of a key is not the key. A setting such as `SEEDS` is no secret either if it holds addresses. */
export function isSecretSetting(name: string, value: string): boolean {
  if (KEY_FILE.test(value)) return false;
  // A whole file such as `secrets.yaml` comes here under its name too.
  if (!isSecretName(name)) return namesCredential(name.replace(/^.*\./, '')) && !isPath(value);
  const items = value.split(/[\s,;"'[\]]+/).filter(Boolean);
  return isSecretName(name.replace(/seed|private/gi, '')) || !items.every((item) => ADDRESS.test(item));
}

export type Span = readonly [from: number, to: number];

interface NamedSpan {
  readonly name: string;
  readonly span: Span;
}

const spanOf = ({ indices }: RegExpExecArray): Span => indices!.findLast(Boolean)!;

/** Where a text has logins and settings with a secret's name. */
function namedSpans(text: string): NamedSpan[] {
  const patterns = [...LOGINS, ...PASSWORDS, ...(JAAS_ENTRY.test(text) ? [JAAS_USER] : [])];
  const logins = patterns.flatMap((pattern) => [...text.matchAll(pattern)]);
  const found = logins.map((match): NamedSpan => ({ name: 'password', span: spanOf(match) }));
  const isList = /;\s*[\w ]+=/.test(text);
  for (const { 0: setting, 1: name = '', index } of SETTINGS.flatMap((pattern) => [...text.matchAll(pattern)])) {
    if (!isSecretName(name)) continue;
    VALUE.lastIndex = VALUE_IN_LIST.lastIndex = index + setting.length;
    const value = (isList && VALUE_IN_LIST.exec(text)) || VALUE.exec(text);
    if (value !== null && value[0].length >= 4 && isSecretSetting(name, value[0]))
      found.push({ name, span: spanOf(value) });
  }
  return found;
}

/** The same spans in order, and without those that overlap. */
export function secretSpans(text: string): Span[] {
  const spans: Span[] = [];
  for (const { span } of namedSpans(text).sort((one, other) => one.span[0] - other.span[0]))
    if (span[0] >= (spans.at(-1)?.[1] ?? 0)) spans.push(span);
  return spans;
}

/** The secrets that are a part of a text. In a variable, a long random segment of a URL counts too, as in a webhook. */
export function secretsWithin(text: string, isVariable: boolean): string[] {
  const segments = isVariable && text.startsWith('https://') ? text.match(/(?<=\/)(?=\w*\d)[\w-]{20,}/g) : null;
  return [...secretSpans(text).map((span) => text.slice(...span)), ...(segments ?? [])];
}
