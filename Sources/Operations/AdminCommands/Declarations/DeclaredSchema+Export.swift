import Commands
import SchemaClient
import SchemaFormats
import Syscalls

extension DeclaredSchema {
    /// The registry's default level, each subject's, and the live versions of all but the `skipped` subjects.
    static func all(in registry: RegistryClient, without skipped: Set<String>) throws -> [Self] {
        var levels: [Self] = []
        var versions: [RegisteredSchema] = []
        let subjects: [String] = try registry.subjects(prefix: nil, deleted: false).sorted()
        for subject in [nil] + subjects as [String?] {
            let level: String? = try registry.value(
                of: .compatibility, for: subject, inherited: false)
            if let level, subject != nil || level != "BACKWARD" {
                levels.append(Self(subject: subject, compatibility: level))
            }
            guard let subject, !skipped.contains(subject) else { continue }
            versions += try registry.versions(of: subject, deleted: false).map {
                try registry.schema(of: subject, version: $0)
            }
        }
        for reference in versions.flatMap(\.references)
        where try skipped.contains(reference.subject)
            && registry.versions(of: reference.subject, deleted: false) != [1]
        {
            throw Failure(
                "a schema refers to \(reference.subject), whose versions the columns of its table do not tell",
                advice: "Copy the schemas with `strom schema export`, and the rest with --only.")
        }
        let named: [String?: String?] = Dictionary(levels.map { ($0.subject, $0.compatibility) }) {
            $1
        }
        var earlier: [String: [Int: RegisteredSchema]] = [:]
        return levels
            + ordered(versions).map { schema in
                let (subject, number): (String, Int) = (schema.subject ?? "", schema.version ?? 0)
                let level: String? = named[subject, default: nil] ?? named[nil, default: nil]
                let before: [Int] = earlier[subject, default: [:]].keys.sorted()
                var entry: Self = Self(subject: subject, schema: schema)
                // Another registry numbers the versions without gaps, so references need the old number after a gap.
                if number != before.count + 1 { entry.version = number }
                // The version may be older than its subject's level.
                entry.isChecked =
                    (try? registry.requireCompatible(
                        schema, with: subject, after: before,
                        at: level.flatMap(CompatibilityLevel.init(rawValue:)) ?? .backward,
                        planned: earlier)) != nil
                earlier[subject, default: [:]][number] = schema
                return entry
            }
    }

    /// Each version comes after the earlier ones of its subject, and after those that it refers to.
    private static func ordered(_ versions: [RegisteredSchema]) -> [RegisteredSchema] {
        let bySubject: [String?: [RegisteredSchema]] = Dictionary(grouping: versions, by: \.subject)
        var placed: Set<SchemaReference> = []
        var result: [RegisteredSchema] = []
        func place(_ subject: String?, upTo number: Int) {
            for version in bySubject[subject] ?? [] where version.version ?? 0 <= number {
                let key: SchemaReference = .init(
                    name: "", subject: subject ?? "", version: version.version ?? 0)
                guard placed.insert(key).inserted else { continue }
                for reference in version.references {
                    place(reference.subject, upTo: reference.version)
                }
                result.append(version)
            }
        }
        for version in versions { place(version.subject, upTo: version.version ?? 0) }
        return result
    }
}
