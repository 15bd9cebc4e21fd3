package import ArgumentParser

/// The commands of this target, for the command tree.
///
/// They share marks and rules with the mirror's service, so this target stands above the broker.
package enum MirrorCommandTree {
    package static let mirror: any ParsableCommand.Type = Mirror.self
}
