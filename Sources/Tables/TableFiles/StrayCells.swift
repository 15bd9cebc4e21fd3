import Encoding

/// The text of a cell, for a message.
struct Cell {
    let text: String
    let line: Int

    var hasComma: Bool { text.utf8.contains(UInt8(ascii: ",")) }
    var quoted: String { JSON.string(String(text.prefix(100))).text(escaping: .minimal) }
}

/// The texts in a column of numbers or dates, for as long as they may be accidents, such as `#DIV/0!` or one `unknown`.
struct StrayCells {
    /// The first cell whose form shows that it is none of the column's values.
    private var mishap: Cell?
    /// The one other text, and how often it has come.
    private var word: (cell: Cell, count: Int)?
    private var wordBytes: [UInt8] = []

    /// A word is no regular value of its column if at most one of so many cells has it.
    private static let rarity: Int = 20
    private static let totals: Set<String> = [
        "total", "totals", "grand total", "subtotal", "sum", "summe", "gesamt", "gesamtsumme",
        "gesamtergebnis", "insgesamt", "totale", "totaal", "total général", "somme", "suma", "soma",
        "summa", "razem", "итого", "合計", "合计", "总计",
    ]

    var isEmpty: Bool { mishap == nil && word == nil }
    var hasWords: Bool { word != nil }

    /// Counts a text if it is the word that has come before, as every cell of some columns is.
    mutating func addRepeated(_ text: RawSpan) -> Bool {
        guard text.equals(wordBytes) else { return false }
        word?.count += 1
        return true
    }

    /// Takes another text; false if the column has so many that it is one of texts.
    mutating func add(_ cell: Cell) -> Bool {
        if Self.isMishap(cell.text) {
            mishap = mishap ?? cell
            return true
        }
        // A code such as 007 or +49 is a value, and so are the numbers beside it.
        guard word == nil, !cell.text.utf8.allSatisfy("+ 0123456789".utf8.contains) else {
            return false
        }
        word = (cell, 1)
        wordBytes = Array(cell.text.utf8)
        return true
    }

    /// Returns the cell about which the user must decide, among so many values of the column.
    func suspect(among valueCount: Int, withFractions: Bool) -> Cell? {
        guard let word else { return mishap }
        let isRare: Bool =
            word.count * Self.rarity <= valueCount || word.count == 1 && withFractions
        return isRare || Self.isTotal(word.cell.text) ? mishap ?? word.cell : nil
    }

    /// Whether a text is the label of a row of totals.
    static func isTotal(_ text: String) -> Bool {
        totals.contains(text.lowercased().filter { $0 != ":" })
    }

    /// Whether it is a negative number as accountants write it: `(4.25)` or `4.25-`.
    static func isNegative(_ text: String) -> Bool {
        let isBracketed: Bool = text.hasPrefix("(") && text.hasSuffix(")")
        return (isBracketed || text.hasSuffix("-"))
            && !NumberText.marks(of: String(text.dropFirst(isBracketed ? 1 : 0).dropLast())).isEmpty
    }

    /// Whether it is a spreadsheet's error in any language, or a placeholder such as a dash.
    private static func isMishap(_ text: String) -> Bool {
        text.hasPrefix("#") && (text.hasSuffix("!") || text.hasSuffix("?") || text == "#NV")
            || text.hasPrefix("Err:") || text.allSatisfy("-–—?.#".contains) || isNegative(text)
    }
}
