import { isLongNumber } from '../common/phone-number.ts';
import { plainCell } from './number-cell.ts';

/**
 * An entry that can be read in several ways: as two extensions or one number, as a range, or as a number that a
 * spreadsheet has damaged.
 */
const AMBIGUOUS = /^[1-9]\d{1,4}[\s-]+\d{2,5}$|\d{7}\s?-\s?\+?\d{7}|^\d+\.0+$/;

/** The parts of a cell between its commas, semicolons, bars and line breaks. */
export function itemsOfList(cell: string): string[] {
  return cell.split(/[,;|\r\n]/).map(plainCell);
}

/**
 * The numbers in each entry of a list that a person has typed into a cell; none for an entry that can be read in several ways. Spaces
 * separate only whole public numbers, since one number may be written with spaces.
 */
export function entriesOfList(cell: string): string[][] {
  return itemsOfList(cell)
    .flatMap((item) => item.split(/\s(?=\+)/))
    .map(plainCell)
    .filter((entry) => entry !== '')
    .map((entry) => {
      if (AMBIGUOUS.test(entry)) return [];
      const words = entry.split(/\s+/);
      return words.every(isLongNumber) ? words : [entry];
    });
}
