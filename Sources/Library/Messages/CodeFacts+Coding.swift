import DistCheckJSON
import DistCheckKernel

extension CodeFacts: ReflectedCodable {}
extension CodeFacts.Sight: ReflectedCodable {}
extension CodeFacts.IgnoredEquality: ReflectedCodable {}
extension HiddenInputUse: ReflectedCodable {}
extension HiddenInput: Codable {}
extension SourceLocation: ReflectedCodable {}
