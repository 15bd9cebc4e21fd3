import Iceberg
import LakeFormats

/// The formats that are written beside Iceberg.
enum OtherFormats {
    private static let known: [any TableFormat] = [DeltaFormat(), HudiFormat(), PaimonFormat()]

    /// Those that the words of `strom.lake` name.
    static func all(among names: [String]) -> [any TableFormat] {
        known.filter { names.contains($0.name) }
    }
}
