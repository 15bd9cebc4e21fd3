/// Collects the errors of checks that do not depend on each other.
struct SettingErrors {
    private(set) var all: [SettingError] = []
    private let endsAtFirst: Bool

    /// With `endsAtFirst`, no check runs after one has failed.
    init(endsAtFirst: Bool) {
        self.endsAtFirst = endsAtFirst
    }

    /// Runs a check, and keeps its error.
    mutating func note(_ check: () throws(SettingError) -> Void) {
        guard all.isEmpty || !endsAtFirst else { return }
        do { try check() } catch { all.append(error) }
    }
}
