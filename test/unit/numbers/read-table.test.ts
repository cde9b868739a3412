import { describe, expect, test } from '@jest/globals';
import { readTable } from '../../../src/numbers/read-table.ts';
import { fileAt, filesIn, NO_MEMORY } from '../../../src/numbers/table-files.ts';
import { openTable } from '../../../src/numbers/table-version.ts';
import { HEADER, linesOf, spreadsheet, tableOf } from './tables.ts';

describe('a table as a spreadsheet saves it', () => {
  const text = 'number,target\n+4930123,pbx\n089*,agents\n';

  test.each([
    ['commas', text],
    ['semicolons', text.replaceAll(',', ';')],
    ['tabs', text.replaceAll(',', '\t')],
    ['CRLF', text.replaceAll('\n', '\r\n')],
    ['CR', text.replaceAll('\n', '\r')],
    ['no last line break', text.trimEnd()],
    ['a BOM', `\u{feff}${text}`],
    ['UTF-16', Buffer.from(`\u{feff}${text}`, 'utf16le')],
    ['UTF-16, big-endian', Buffer.from(`\u{feff}${text}`, 'utf16le').swap16()],
    [
      'Windows-1252 in a description',
      Buffer.from('number;target;Pa\xeds\n+4930123;pbx;M\xfcller\n089*;agents;\n', 'latin1'),
    ],
    ['quotes and spaces', '"Number" , " TARGET"\n"+4930123", "pbx"\n 089* ,agents \n'],
    ['further columns', 'note;target;x;number\n"a;b";pbx;5" disk;+4930123\n1,2,3,4,5;agents;;089*\n'],
    ['an empty first column', '\tnumber\ttarget\n\t+4930123\tpbx\n\t089*\tagents\n'],
  ])('may have %s', async (_, content) => {
    expect(await linesOf(content)).toEqual(['2 +4930123 pbx', '3 089* agents']);
  });

  test('keeps its line numbers after titles, empty rows, comments and cells with line breaks', async () => {
    const rows = [
      'sep=;',
      'Numbers, 2026',
      ';;',
      'number;target;"two',
      'lines"',
      '1;a;"x',
      '',
      'y"',
      '',
      ';;note',
    ];
    expect(await linesOf([...rows, '# comment', 'number;target', '2;b'].join('\r\n'))).toEqual([
      '6 1 a',
      '13 2 b',
    ]);
  });

  test.each([
    ['+49 30 123-456', '+4930123456'],
    ['+49\u{a0}30\u{202f}123\u{2011}4\u{2013}5\u{2212}6', '+4930123456'],
    ['+49 (0)30 / 123.456', '+4930123456'],
    ['(030) 123456', '030123456'],
    ['01.23.45.67.00', '0123456700'],
    ['212.555.0100', '2125550100'],
    ['\u{202a}+49 30 1\u{202c}\u{200e}', '+49301'],
    ["'0301", '0301'],
    ['="0301"', '0301'],
    ['"=""0301"""', '0301'],
    ['"4,930,123,456"', '4930123456'],
    ['"4,93,01,23,456"', '4930123456'],
    ['3456-7899', '34567899'],
    ['＋４９３０', '+4930'],
    ['tel:+49-30', '+4930'],
    ['+49 30 *', '+4930*'],
    ['*97', '*97'],
    ['*', '*'],
  ])('has the number %s as %s', async (cell, pattern) => {
    expect(await linesOf(`${HEADER}${cell},pbx`)).toEqual([`2 ${pattern} pbx`]);
  });

  test('with 50,000 numbers takes less than 32 bytes for each, and opens again from its bytes', async () => {
    const { digest, problems, table } = await tableOf(spreadsheet(50_000, (row) => `t${row % 7}`));
    expect([problems.lines, table.size]).toEqual([[], 50_000]);
    expect(table.bytes.length / table.size).toBeLessThan(32);
    const copy = (await openTable(Buffer.concat([Buffer.alloc(1), table.bytes]).subarray(1), digest)).table;
    const rows = Array.from({ length: 50_000 }, (_, row) => row);
    expect(rows.filter((row) => copy.find(`+4930${1_000_000 + row}`)?.line !== row + 4)).toEqual([]);
    expect(copy.find('+49301049999')).toMatchObject({ file: 'n.csv', target: 't5' });
    await expect(openTable(table.bytes.subarray(0, -1), digest)).rejects.toThrow('digest');
  }, 30_000);
});

describe('a table is refused with its line', () => {
  test.each([
    ['4.93E+11', 'has lost digits'],
    ['4,93E+11', 'has lost digits'],
    ['"4,93012e+11"', 'has lost digits'],
    ['5E+11', 'has lost digits'],
    ['4930123456789010', 'may have lost its last digits'],
    ['4930123.0', 'has decimal places'],
    ['"4930123,00"', 'has decimal places'],
    ['"4,930,123.00"', 'has decimal places'],
    ['0.00132', 'has decimal places'],
    ['01.02.2024', 'is a date'],
    ['1/2/24', 'is a date'],
    ['2024-02-01', 'is a date'],
    ['02-Jan', 'is a date'],
    ['#NAME?', 'is an error message'],
    ['#WERT!', 'is an error message'],
    ['########', 'is an error message'],
    ['-123437', 'is negative'],
    ['4930100 4930200', 'looks like two numbers'],
    ['4930*12', 'is neither a number nor a prefix'],
    ['4930X1X', 'is neither a number nor a prefix'],
    ['+', 'is neither a number nor a prefix'],
    ['1'.repeat(33), 'has more than 32 characters'],
  ])('for the number %s', async (cell, why) => {
    const start = `n.csv:3: "${cell.replaceAll('"', '')}" ${why}`;
    const [, problem] = await linesOf(`${HEADER}1,pbx\n${cell},pbx\n`);
    expect(problem.slice(0, start.length)).toBe(start);
  });

  test.each([
    ['1,a\n2,b\n1,a', 'n.csv:4: 1 is a duplicate of line 2'],
    ['+4930123456,a\n49 30 123456,a', 'n.csv:3: 4930123456 is a duplicate of line 2, which has +4930123456'],
    ['+49*,a\n0049*,a', 'n.csv:3: 0049* is a duplicate of line 2, which has +49*'],
    [',a', 'n.csv:2: the row has target "a", but no number'],
    ['\u{1b}[2J,a', 'n.csv:2: "\\x1b[2J" is neither a number nor a prefix that ends in *'],
    ['1,a\n2,"b', expect.stringMatching(/^n.csv:3: a quotation mark is not closed/)],
    ['1,a,"x\n2,b\n3,c,"y"', expect.stringMatching(/^n.csv:2: a quotation mark is not closed/)],
    [`1,${'a'.repeat(70_000)}`, expect.stringMatching(/^n.csv:2: the row is longer than 64 KiB/)],
    [`1,a${','.repeat(70_000)}`, expect.stringMatching(/^n.csv:2: the row is longer than 64 KiB/)],
    [`\n1,${' '.repeat(70_000)}a`, expect.stringMatching(/^n.csv:3: the row is longer than 64 KiB/)],
    [`1,a${',""'.repeat(25_000)}`, expect.stringMatching(/^n.csv:2: the row is longer than 64 KiB/)],
    [`1${'\u0301\u0316'.repeat(9_000)},a`, expect.stringMatching(/^n.csv:2: .* more than 256 characters/)],
    ['\n'.repeat(2_001_000), expect.stringContaining('more than 2000000 lines')],
  ])('for mistake %#', async (rows, problem) => {
    expect((await tableOf(HEADER + rows)).problems.lines).toEqual([problem]);
  });

  test.each([
    ['', 'is empty'],
    ['\u{feff}\r\n', 'is empty'],
    [HEADER, 'has no numbers'],
    ['+4930,pbx\n', 'has no header'],
    ['number,target,Number\n', 'has two columns named number'],
    ['PK\u{3}\u{4}\u{14}\0', 'is not text, but perhaps a workbook'],
    [Buffer.from('d0cf11e0a1b11ae10000', 'hex'), 'is not text, but perhaps a workbook'],
  ])('or as a whole: %j', async (content, why) => {
    expect(await linesOf(content)).toEqual([expect.stringContaining(`n.csv ${why}`)]);
  });

  test('and names ten problems at most', async () => {
    const { lines } = (await tableOf(HEADER + '4.93E+11,pbx\n'.repeat(500))).problems;
    expect(lines.slice(9)).toEqual([expect.stringContaining('n.csv:11: '), 'and 490 more problems']);
  });
});

test('a table is not read beyond its first thousand problems', async () => {
  const { problems, table } = await tableOf(`${HEADER}${'x,a\n'.repeat(5_000)}1,a`);
  expect([table.size, problems.lines.at(-1)]).toEqual([0, 'and at least 990 more problems']);
});

test('rows may have long notes and padded cells', async () => {
  const rest = `${' '.repeat(500)},a,"${'note\n'.repeat(12_000)}"\n`;
  expect(await linesOf(`${HEADER}1${rest}2${rest}`)).toEqual(['2 1 a', '12003 2 a']);
});

test('a file is not read while the memory is short', async () => {
  expect(await fileAt('package.json', 'n.csv', 1_000)).toEqual({
    name: 'n.csv',
    problem: NO_MEMORY,
    isPostponed: true,
  });
});

test('the keys of several ConfigMaps make one table', async () => {
  const binary = Buffer.from('\u{feff}target;number\r\nb;2\r\nb;1', 'utf16le').toString('base64');
  const { problems, table } = await readTable([
    ...filesIn({ name: 'one' }, { data: { 'a.csv': `${HEADER}1,a` } }),
    ...filesIn({ name: 'two' }, { binaryData: { 'b.csv': binary } }),
    ...filesIn({ name: 'three' }, {}),
  ]);
  expect(table.find('2')).toEqual({ file: 'two/b.csv', line: 2, pattern: '2', target: 'b' });
  expect(problems.lines).toEqual([
    'ConfigMap three has no keys',
    'two/b.csv:3: 1 is a duplicate of one/a.csv:2: to try both, give each a whole number in a column priority',
  ]);
});

describe('a rate deck in Windows-1252', () => {
  const problemsOf = async (text: string, columns = {}): Promise<string[]> => {
    const file = { name: 'n.csv', target: 'a', columns, bytes: Buffer.from(text, 'latin1') };
    return (await readTable([file], 'Rate')).problems.lines;
  };

  test('loads if only its title, descriptions, comments and notes have accents', async () => {
    const deck =
      'Tarifs été\nprefix;Désignation;rate;comment\n262;Réunion;0,1;à vérifier\nPrix indiqués hors taxes\n';
    expect(await problemsOf(deck)).toEqual([]);
  });

  test.each([
    ['a prefix', 'prefix;rate\n33;1\n49\xa030;1', 'n.csv:3: column 1'],
    ['a rate', 'prefix;rate\n49;0,1 \x80', 'n.csv:2: column 2'],
    ['a date', 'prefix;rate;valid from\n49;1;1. Mär 2026', 'n.csv:2: column 3'],
    ['the header of dates', 'prefix;rate;Gültig bis\n49;1;', 'n.csv:1: column 3'],
    ['the header of currencies', 'prefix;rate;Währung\n49;1;EUR', 'n.csv:1: column 3'],
    ['the header of rates', 'Dial code;Rate (\xa2)\n49;1', 'n.csv:1: column 2'],
    ['the header of prefixes', 'Dial\xa0code;Rate\n49;1', 'n.csv:1: column 1'],
    ['the header of missing country codes', 'Ländervorwahl;prefix;rate\n49;30;1', 'n.csv:2: the column'],
    ['the currency of its title', 'Rates in \xa3 per minute\nprefix;rate\n49;1', 'n.csv:2: the currency'],
  ])('is refused for a character in %s', async (_what, text, place) => {
    expect((await problemsOf(text))[0]).toMatch(new RegExp(`^${place} .*save the file as UTF-8$`));
  });

  test('is refused with that advice if the config names a column with an accent', async () => {
    expect(await problemsOf('prefix;Gebühr\n49;1', { rate: 'Gebühr' })).toEqual([
      expect.stringMatching(/line 1 .*save the file as UTF-8$/),
    ]);
  });
});
