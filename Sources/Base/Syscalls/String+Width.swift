import CShims

extension String {
    /// The columns that the text takes in a terminal; one for each character if the system does not know them all.
    package var terminalWidth: Int {
        let scalars: [UInt32] = unicodeScalars.map(\.value)
        let width: CInt = unsafe shims_text_width(scalars, scalars.count)
        return width < 0 ? count : Int(width)
    }
}
