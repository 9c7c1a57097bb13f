import { describe, expect, it } from 'vitest';
import { labelsOf } from '../../../src/platform/alerts/labels.ts';
import { compileTemplate } from '../../../src/platform/alerts/template/template.ts';

const text = compileTemplate('{{ $labels.instance }}: {{ $value }}');

describe('the text of an annotation', () => {
  // Each pair was printed by promtool 2.42 for a rule with this annotation.
  it.each([
    [100_000, '100000'],
    [999_999.5, '999999.5'],
    [1_000_000, '1e+06'],
    [1_234_567, '1.234567e+06'],
    [90_000_000.195, '9.0000000195e+07'],
    [0.0001, '0.0001'],
    [0.00001234, '1.234e-05'],
    [0, '0'],
    [-2.5, '-2.5'],
    [Number.POSITIVE_INFINITY, '+Inf'],
    [Number.NEGATIVE_INFINITY, '-Inf'],
    [Number.NaN, 'NaN'],
  ])('%d is printed as Prometheus prints it', (value, printed) => {
    expect(text({ name: 'b', labels: labelsOf([['instance', 'a']]), value })).toBe(`a: ${printed}`);
  });

  // Both as promtool 2.42 prints them: `b > 0` keeps the name, `b + 1 > 0` does not.
  it.each([
    ['b', 'name=b k='],
    ['', 'name= k='],
  ])('the name of the metric is one of the labels while the result has one: "%s"', (name, printed) => {
    const named = compileTemplate('name={{ $labels.__name__ }} k={{ $labels.k }}');
    expect(named({ name, labels: labelsOf([['instance', 'x']]), value: 1 })).toBe(printed);
  });
});

describe('templates as promtool 2.42 fills them', () => {
  const fill = (template: string, value = 1234.5): string =>
    compileTemplate(template)({
      name: 'm',
      labels: labelsOf(Object.entries({ job: 'a', host: 'h.example:9100' })),
      value,
    });

  it.each([
    ['{{ $value | humanize }} {{ humanize1024 $value }} {{ humanize "0.00123" }}', '1.234k 1.206ki 1.23m'],
    [
      '{{ humanizeDuration $value }} {{ humanizeDuration 0.0021 }} {{ humanizeDuration 90061.0 }}',
      '20m 34s 2.1ms 1d 1h 1m 1s',
    ],
    ['{{ humanizePercentage 0.12345 }} {{ humanizeTimestamp $value }}', '12.35% 1970-01-01 00:20:34.5 +0000 UTC'],
    [
      '{{ printf "%.1f|%6.2f|%-4s|%q|%05d|%+.3g" $value 2.5 "ab" "c" 42 $value }}',
      '1234.5|  2.50|ab  |"c"|00042|+1.23e+03',
    ],
    ['{{ printf "%.0f %.0f %.0f %.3g" 0.5 1.5 2.5 1.0625 }}', '0 2 2 1.06'],
    ['{{ printf "%d %s" $value }}', '%!d(float64=1234.5) %!s(MISSING)'],
    ['{{ $labels }} {{ .Labels.job }} [{{ $labels.none }}]', 'map[__name__:m host:h.example:9100 job:a] a []'],
    [
      '{{ stripPort $labels.host }} {{ stripDomain $labels.host }} {{ title "some words" }}',
      'h.example h:9100 Some Words',
    ],
    ['{{ reReplaceAll "(q)u(.)" "$2-$1" "queue" }} {{ match "^q" "queue" }}', 'e-que true'],
    ['{{ if gt $value 2000.0 }}a{{ else if eq $labels.job "a" "b" }}b{{ else }}c{{ end }}', 'b'],
    ['a {{- /* nothing */ -}} b {{ with $labels.job -}} {{ . }} {{- end }}', 'ab a'],
    ['{{ $x := "a" }}{{ $x = printf "%s%s" $x "b" }}{{ $x }}{{ len $x }}', 'ab2'],
    ['{{ range $k, $v := $labels }}{{ $k }}={{ $v }};{{ end }}', '__name__=m;host=h.example:9100;job=a;'],
    ['{{ with query "none" }}{{ . | first | value }}{{ else }}nothing{{ end }}', 'nothing'],
  ])('%s', (template, wanted) => {
    expect(fill(template)).toBe(wanted);
  });

  it('says in the text what goes wrong with the values', () => {
    expect(fill('{{ if gt $value 5 }}x{{ end }}')).toBe(
      '<error expanding template: incompatible types for comparison>',
    );
    expect(fill('{{ query "none" | first }}')).toContain('no elements');
  });

  it.each([
    ['{{ if $value }}', 'not closed by {{ end }}'],
    ['{{ $other }}', 'variable $other is not defined'],
    ['{{ end }}', 'outside of a block'],
    ['{{ $value | }}', 'ends too early'],
    ['{{ template "x" }}', 'not supported in rules'],
    ['{{ ! }}', 'unexpected "!"'],
  ])('refuses %s', (template, problem) => {
    expect(() => compileTemplate(template)).toThrow(problem);
  });
});
