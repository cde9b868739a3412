declare const IS_READ_ONLY: unique symbol;

/** A part of a call's record that is edited in place. The other parts are values, which are replaced as a whole. */
export declare class RecordPart {
  /**
   * Exists only for the compiler, which would otherwise let a read-only part pass for an editable one. It is declared as
   * a method of a class because a spread drops such methods, so a copy of a part is editable.
   */
  [IS_READ_ONLY]?(): boolean;
}

/** A part of a record that may be edited: a new one, or one from `CallWriter`. It can be read like any other. */
export type Editable<Part> = Part extends readonly (infer Item)[]
  ? typeof IS_READ_ONLY extends keyof Item
    ? { -readonly [Index in keyof Part]: Editable<Part[Index]> }
    : Part
  : typeof IS_READ_ONLY extends keyof Part
    ? { -readonly [Key in keyof Part]: Key extends typeof IS_READ_ONLY ? () => false : Editable<Part[Key]> }
    : Part;
