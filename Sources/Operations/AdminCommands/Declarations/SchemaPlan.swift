import Commands
import SchemaClient
import SchemaFormats
import Syscalls

/// Finds what a registry lacks of a file's schemas.
///
/// A registry can only judge a version against what it has now. So the plan notes the levels and versions that it
/// adds, and itself judges each version that depends on one of them.
final class SchemaPlan {
    private let registry: RegistryClient
    /// The subjects of the file's tables, which earlier steps may have to create.
    private let tableSubjects: Set<String>
    /// The new levels; that of nil is the registry's default.
    private var levels: [String?: String] = [:]
    /// The new versions of each subject, by the numbers that they will get.
    private var planned: [String: [Int: RegisteredSchema]] = [:]
    /// The registry's numbers for those that the file gives to the versions of each subject.
    private var numbers: [String: [Int: Int]] = [:]

    init(for registry: RegistryClient, beside tables: [String]) {
        self.registry = registry
        tableSubjects = Set(
            tables.flatMap { table in RecordPart.allCases.map { $0.subject(of: table) } })
    }

    /// The levels that differ, and then the versions that the registry lacks, in the order of the file.
    func differences(of entries: [DeclaredSchema]) throws -> [Difference] {
        try entries.compactMap(levelDifference) + entries.compactMap(versionDifference)
    }

    private func levelDifference(of entry: DeclaredSchema) throws -> Difference? {
        guard let level = entry.compatibility else { return nil }
        let old: String? = try registry.value(
            of: .compatibility, for: entry.subject, inherited: false)
        guard old != level else { return nil }
        levels[entry.subject] = level
        let action: Step.Action = .single(.schema) { [registry] onlyValidates in
            if !onlyValidates { try registry.set(.compatibility, to: level, for: entry.subject) }
        }
        return Difference(
            action: .change, type: "schema", name: entry.subject ?? "(all subjects)",
            details: ["compatibility: \(old ?? "(default)") -> \(level)"],
            steps: [Step(action, for: entry.source)])
    }

    private func versionDifference(of entry: DeclaredSchema) throws -> Difference? {
        guard let subject = entry.subject, let schema = entry.schema.map(renumbered) else {
            return nil
        }
        let known: Int? = try number(of: schema, under: subject)
        let number: Int = try known ?? nextNumber(of: subject)
        if let version = entry.version { numbers[subject, default: [:]][version] = number }
        guard known == nil else { return nil }
        let dependsOnPlan: Bool =
            levels[String?.none] != nil || levels[subject] != nil
            || ([subject] + schema.references.map(\.subject)).contains { planned[$0] != nil }
            || schema.references.contains { tableSubjects.contains($0.subject) }
        planned[subject, default: [:]][number] = schema
        let action: Step.Action = .single(.schema) { [self] onlyValidates in
            guard onlyValidates else {
                return try register(schema, of: entry, under: subject, as: number)
            }
            guard entry.isChecked else { return }
            if dependsOnPlan {
                try requireCompatible(schema, with: subject, as: number)
            } else {
                try registry.requireCompatible(schema, with: subject)
            }
        }
        return Difference(
            action: .add, type: "schema", name: subject, details: ["a version in \(schema.type)"],
            steps: [Step(action, for: entry.source)])
    }

    /// Returns the schema with the registry's numbers in its references.
    private func renumbered(_ schema: RegisteredSchema) -> RegisteredSchema {
        guard let type = SchemaType(rawValue: schema.type) else { return schema }
        return RegisteredSchema(
            type, text: schema.text,
            references: schema.references.map {
                SchemaReference(
                    name: $0.name, subject: $0.subject,
                    version: numbers[$0.subject]?[$0.version] ?? $0.version)
            })
    }

    /// Nil if neither the registry nor the plan has the schema.
    private func number(of schema: RegisteredSchema, under subject: String) throws -> Int? {
        do throws(RegistryError) {
            return Int(try registry.version(of: schema, under: subject, normalize: false))
        } catch {
            // A registry cannot look for a schema whose references it lacks.
            guard error.isMissing || !schema.references.isEmpty else { throw error }
            return planned[subject]?.first { $0.value == schema }?.key
        }
    }

    private func nextNumber(of subject: String) throws -> Int {
        try (planned[subject]?.keys.max() ?? versions(of: subject, deleted: true).max() ?? 0) + 1
    }

    private func versions(of subject: String, deleted: Bool) throws -> [Int] {
        do throws(RegistryError) {
            return try registry.versions(of: subject, deleted: deleted)
        } catch {
            guard error.isMissing else { throw error }
            return []
        }
    }

    private func requireCompatible(_ schema: RegisteredSchema, with subject: String, as number: Int)
        throws
    {
        let level: String? =
            try levels[subject] ?? registry.value(
                of: .compatibility, for: subject, inherited: false)
            ?? levels[String?.none]
            ?? registry.value(of: .compatibility, for: subject, inherited: true)
        let earlier: [Int] =
            try versions(of: subject, deleted: false)
            + planned[subject, default: [:]].keys.filter { $0 < number }
        try registry.requireCompatible(
            schema, with: subject, after: earlier.sorted(),
            at: level.flatMap(CompatibilityLevel.init(rawValue:)) ?? .backward, planned: planned)
    }

    /// Throws if the file gives the version a number, and the registry does not give it the `expected` one.
    private func register(
        _ schema: RegisteredSchema, of entry: DeclaredSchema, under subject: String,
        as expected: Int
    ) throws {
        if entry.isChecked {
            _ = try registry.register(schema, under: subject, normalize: false)
        } else {
            _ = try registry.add(schema, to: subject, isChecked: false)
        }
        guard entry.version != nil,
            try registry.version(of: schema, under: subject, normalize: false) != expected
        else { return }
        throw Failure("the new version of \(subject) has not got the number \(expected)")
    }
}
