# Adapts a release's tests to internal classes of the recipes that have moved since. No line may change what a test asserts.

s/recipes\.internal\.client\./recipes.internal.process./
s/recipes\.internal\.Engine\b/recipes.internal.process.Engine/
s/recipes\.internal\.console\./recipes.internal.node.console./
s/recipes\.internal\.job\./recipes.internal.process.job./
s/recipes\.internal\.(queue|work)\.(\w+State)/recipes.internal.state.\1.\2/
s/recipes\.internal\.work\.WorkCommand/recipes.internal.format.command.WorkCommand/
s/recipes\.internal\.(namespace\.|state\.NameOrigins\.|state\.)(Namespace|Origin|Application);/recipes.internal.format.\2;/
s/^package .*;/& import io.zab.recipes.internal.format.command.Records;/

s/\bRecipeClient\b/RecipeProcess/g
s/\bRunnerClient\b/LocalRunner/g
s/\bjob\.launcher\(/job.starter(/
s/\bReplicatedState\.VERSION\b/Records.VERSION/g
s/\b(timers|work)\.encode\(/Records.encode(/
s/\bTimers\.Tick\b/io.zab.recipes.internal.format.command.Tick/
s/\.overview\(name -> true\)/.overviewOf(io.zab.recipes.internal.format.Namespace.NONE, null)/

# The state and the leader's duties belong to the node. The first line joins a call that spans three lines.
/\.zab\(\w+\)$/{N;/\.client\(\)$/{N;s/\n\s*//g}}
s/\.zab\((\w+)\)\.(queue|work)State\(\)/.node(\1).zab.\2State()/
s/\.zab\((\w+)\)\.client\(\)\.(state|on[A-Z]\w+)\(/.node(\1).recipes.\2(/g
s/\.zab\.client\(\)\.state\(/.recipes.state(/
s/\.zab\.queueState\(\)/.recipes.parts().queues()/
s/\.zab\.workState\(\)/.recipes.parts().work()/
s/\.client\(\)/.process()/g
# The internal console endpoint also takes a filter.
s/(console\.perform\(.*, "fast")\)/\1, null)/
